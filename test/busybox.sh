#!/usr/bin/env bash
# Prints the path of BusyBox. Without one on this machine, it unpacks Debian's or Ubuntu's package into the user's cache. That needs no root,
# and leaves the machine's package lists alone.
set -euo pipefail
[ "$(uname)" = Linux ] || exit 0
command -v busybox && exit 0

program=${XDG_CACHE_HOME:-$HOME/.cache}/koperator/busybox
if [ ! -e "$program" ]; then
  command -v apt-get > /dev/null || { echo 'Install the package busybox.' >&2; exit 1; }
  mkdir -p "$(dirname "$program")"
  work=$(mktemp -d "$program.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  cd "$work"
  mkdir -p lists/partial
  for action in update 'download busybox-static'; do
    apt-get -qq -o Dir::State::Lists="$work/lists" -o Dir::Cache="$work" $action >&2
  done
  dpkg-deb --extract ./*.deb root
  mv "$(find root -type f -path '*/bin/busybox')" "$program"
fi
echo "$program"
