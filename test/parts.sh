#!/usr/bin/env bash
# parts.sh DIRECTORY PART...: runs `make full-PART` for each part, continues after a failure, and ends with a table.
# DIRECTORY keeps each part's log, its result, and the times of its tests and stories.
# RESUME=1 skips the parts that have passed.
# Consecutive parts that SHARING lists use one Kubernetes, which the command SHARED_CLUSTER manages.
set -u -o pipefail
dir=$1
shift
parts=("$@")
mkdir -p "$dir"

has_passed() { grep -qs '^passed' "$dir/$1.result"; }

is_running() { $SHARED_CLUSTER status > /dev/null 2>&1; }

# Prints the idle ticks and all ticks of this machine's cores.
cpu_ticks() {
  local user=0 nice=0 system=0 idle=0 iowait=0 irq=0 softirq=0 steal=0
  [ ! -r /proc/stat ] || read -r _ user nice system idle iowait irq softirq steal _ < /proc/stat
  echo $((idle + iowait)) $((user + nice + system + idle + iowait + irq + softirq + steal))
}

# cpu_since IDLE ALL: how busy the machine has been since those ticks.
cpu_since() {
  set -- "$@" $(cpu_ticks)
  if (($4 > $2)); then echo "$((100 - 100 * ($3 - $1) / ($4 - $2)))%"; else echo -; fi
}

# Only a cluster that these parts have started is stopped.
started=
stop_cluster() {
  [ -z "$started" ] || $SHARED_CLUSTER down
  started=
}

run() {
  local result=passed begin=$SECONDS ticks commit keep=${KEEP:-}
  if [[ " $SHARING " == *" $1 "* ]]; then
    [ -n "$keep${CONTEXT:-}" ] || is_running || started=1
    keep=1
  else
    stop_cluster
  fi
  commit=$(git describe --always --dirty 2> /dev/null)
  ticks=$(cpu_ticks)
  echo interrupted > "$dir/$1.result"
  printf '\n==> part %s\n' "$1"
  # With -i, tee outlives Ctrl-C, so that the part can still report while it cleans up.
  "${MAKE:-make}" --no-print-directory "full-$1" "KEEP=$keep" 2>&1 | tee -i "$dir/$1.log" || result=FAILED
  printf '%s %3d:%02d  %4s  %s\n' $result $(((SECONDS - begin) / 60)) $(((SECONDS - begin) % 60)) "$(cpu_since $ticks)" "$commit" > "$dir/$1.result"
  sed -nE 's/^ *--- (PASS|FAIL|SKIP): ([^ ]+) \(([0-9]+)\.[0-9]+s\)$/\1 \3s \2/p' "$dir/$1.log" > "$dir/$1.times"
  # A failed part may have left a node or the operator broken.
  has_passed "$1" || stop_cluster
}

finish() {
  local part status=0
  stop_cluster
  printf '\n%-18s RESULT   TIME   CPU  COMMIT\n' PART
  for part in "${parts[@]}"; do
    printf '%-18s %s\n' "$part" "$(cat "$dir/$part.result" 2> /dev/null || echo not run)"
    has_passed "$part" || status=1
  done
  echo "Logs and the times of the stories are in $dir."
  ((status == 0)) || echo "Add RESUME=1 to run only the parts that have not passed."
  exit $status
}

trap finish INT TERM
[ "${RESUME:-0}" != 0 ] || for part; do rm -f "$dir/$part.result"; done
for part; do has_passed "$part" || run "$part"; done
finish
