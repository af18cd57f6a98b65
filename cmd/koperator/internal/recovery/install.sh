#!/bin/sh
# Changes one log directory. It only renames and adds files, and can be killed and repeated at any line.
#
#   $1  the log directory
#   $2  the directory that keeps whatever is replaced
#   $3  the staged metadata log, if any
#   $4  meta.properties, if the volume is empty
#
# Standard input lists the stray partition directories.
set -eu

# An adopted volume that has lost its data can have a dangling link.
[ -e "$1" ] || rm -f "$1"
mkdir -p "$1"

if [ -d "$3" ]; then
  mkdir -p "$2"
  [ ! -e "$1/__cluster_metadata-0" ] || mv "$1/__cluster_metadata-0" "$2/"
  mv "$3" "$1/__cluster_metadata-0"
elif [ -n "$3" ] && [ ! -d "$2" ]; then
  echo "$3 is gone" >&2
  exit 1
fi

while read -r stray; do
  mkdir -p "$2"
  [ ! -e "$1/${stray:?}" ] || mv "$1/$stray" "$2/"
done

if [ -n "$4" ] && [ ! -e "$1/meta.properties" ]; then
  echo "$4" >"$1/meta.properties.tmp"
  mv "$1/meta.properties.tmp" "$1/meta.properties"
fi
sync -f "$1/" || sync
