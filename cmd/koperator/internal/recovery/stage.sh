#!/bin/sh
# Writes standard input to the file $1, and verifies its size $2 and its SHA-256 checksum $3.
set -eu

mkdir -p "${1%/*}"
head -c "$2" >"$1"
if [ "$(sha256sum <"$1")" != "$3  -" ]; then
  echo "$1 was not copied intact" >&2
  exit 1
fi
sync -f "$1" || sync
