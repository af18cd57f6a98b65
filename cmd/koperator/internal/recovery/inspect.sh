#!/bin/sh
# Describes the log directory $1, with one fact on each line. It reads no partition's records, and starts no process for each partition.
set -eu
export LC_ALL=C

echo "free $(($(stat -f -c '%S * %a' "${1%/*}")))"
# Only a missing file means an empty volume.
if meta=$(cat "$1/meta.properties" 2>&1); then
  echo "$meta" | sed -n 's/^\([a-z]*\.id\)=/\1 /p'
else
  case $meta in
  *'No such file'*) printf 'empty\nend\n' && exit ;;
  *) echo "$meta" >&2 && exit 1 ;;
  esac
fi
cd "$1"

for file in __cluster_metadata-0/[0-9]*.log __cluster_metadata-0/[0-9]*.checkpoint; do
  [ ! -e "$file" ] || stat -c 'file %n %s' "$file"
done
if [ -f __cluster_metadata-0/quorum-state ]; then
  echo "election $(sed -n 's/.*"leaderEpoch":\([0-9]*\).*/\1/p' __cluster_metadata-0/quorum-state)"
fi
if [ -f replication-offset-checkpoint ]; then
  printf '%s\n' "$(sed 's/^/watermark /' replication-offset-checkpoint)"
fi

# Retention may have deleted a segment meanwhile.
measure() {
  stat -c 'active %s' "$@" 2>/dev/null || :
}

set --
for dir in ./*-*/ ./.*-*/; do
  case $dir in ./__cluster_metadata-0/ | *-delete/ | *-stray/) continue ;; esac
  # Kafka writes this file before the first record.
  [ -s "${dir}partition.metadata" ] || continue
  topic='' epoch=-1
  { read -r _ && read -r _ topic || :; } <"${dir}partition.metadata"
  if [ -f "${dir}leader-epoch-checkpoint" ]; then
    while read -r first offset; do
      [ -z "$offset" ] || epoch=$first
    done <"${dir}leader-epoch-checkpoint"
  fi
  echo "replica $dir $epoch $topic"
  for segment in "$dir"*.log; do :; done
  set -- "$@" "$segment"
  [ $# -lt 200 ] || { measure "$@" && set --; }
done
measure "$@"
echo end
