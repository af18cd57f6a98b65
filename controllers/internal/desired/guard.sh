#!/bin/sh
# Comes before start.sh on a broker, and ends the container if a log directory that Kafka has run on is blank. A broker that was the last
# one in sync would lead with it, and the others would discard what they have.
#
#   FORMATTED_LOG_DIRS  the log directories that Kafka has run on, with blanks between them

for dir in ${FORMATTED_LOG_DIRS:-}; do
  # What cannot be read is a broken disk: Kafka itself decides whether it can do without.
  if [ ! -e "$dir/meta.properties" ] && { ls "${dir%/*}/" && { [ ! -e "$dir" ] || ls "$dir"; }; } >/dev/null 2>&1; then
    echo "koperator: $dir has lost its data: Kafka starts when it is back, or when broker-manager finds that others have it"
    exit 66
  fi
done
