#!/usr/bin/env bash
# progress.sh WHAT COMMAND...: runs a command that can be silent for minutes, and reports every 20 seconds that it is still running.
what=$1
shift
# The reporter reads from a pipe that nothing writes to, so it exits with this script, however that ends.
exec 3> >(while read -r -t "${PROGRESS_SECONDS:-20}"; (($? > 128)); do printf '    %s: %d:%02d\n' "$what" $((SECONDS / 60)) $((SECONDS % 60)); done >&2)
"$@" 3>&-
