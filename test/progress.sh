#!/usr/bin/env bash
# progress.sh WHAT COMMAND...: runs a command that can be silent for minutes, and reports every 20 seconds that it is still running.
what=$1
shift
interval=${PROGRESS_SECONDS:-20}

# In the Bash 3.2 of macOS, read has the same status after a timeout as at the end of its input, so the clock tells them apart.
report() {
  while begin=$SECONDS; read -r -t "$interval"; ((SECONDS - begin >= interval)); do
    printf '    %s: %d:%02d\n' "$what" $((SECONDS / 60)) $((SECONDS % 60))
  done
}

# The reporter reads from a pipe that nothing writes to, so it exits with this script, however that ends.
exec 3> >(report >&2)
"$@" 3>&-
