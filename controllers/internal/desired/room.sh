#!/bin/sh
# Comes before start.sh, and keeps Kafka from starting on a full volume. Log recovery writes a few small files for each log. If that fails,
# Kafka takes the segment for corrupt and empties it (LogLoader.recoverLog), even in the metadata log.
#
#   VOLUME_RESERVES    entries MOUNT:KIB, with spaces between them: each volume, and the working room that its reserve holds
#   RELEASED_RESERVES  the names of the volumes whose reserve a user has released

# While this file exists, the startup probe fails, which tells broker-manager that Kafka is not running.
waiting=/run/koperator/full

# Sets what a volume has and what it needs, in KiB and inodes. It fails for a broken disk: Kafka decides whether it can do without.
measure() {
  # shellcheck disable=SC2046
  set -- "$1" $(stat -f -c '%S %b %a %c %d' "$1")
  [ "${3:-0}" -gt 0 ] || return 1
  margin=$(($2 * $3 / 1024000)) free=$(($2 * $4 / 1024)) inodes=$5 free_inodes=$6
  set -- "$1"/kafka-logs/*/
  # The margin is for larger files: producer snapshots, and the metadata that the node has missed.
  needed=$((4096 + 64 * $# + (margin < 262144 ? margin : 262144))) needed_inodes=$((64 + 4 * $#))
}

list_full_volumes() {
  for entry in ${VOLUME_RESERVES:-}; do
    mount=${entry%:*}
    measure "$mount" || continue
    if [ "$free" -lt "$needed" ]; then
      echo "koperator: volume ${mount##*/} is full: Kafka needs $needed KiB to start, and $free are free"
    elif [ "$inodes" -gt 0 ] && [ "$free_inodes" -lt "$needed_inodes" ]; then
      echo "koperator: volume ${mount##*/} is full: Kafka needs $needed_inodes inodes to start, and $free_inodes are free"
    fi
  done
}

# The reserve takes at most half of the spare room. Without fallocate it has to be written, so it grows by at most 256 MiB at each start.
fill_reserve() {
  measure "${1%/*}" || return 0
  reserved=$(stat -c %s "$1" 2>/dev/null) || reserved=0
  missing=$((needed + $2 - reserved / 1024))
  [ "$missing" -gt 0 ] && [ "$free" -ge $((needed + 2 * missing)) ] || return 0
  fallocate -l $((reserved + missing * 1024)) "$1" 2>/dev/null ||
    dd if=/dev/zero bs=65536 count=$((missing < 262144 ? missing / 64 + 1 : 4096)) >>"$1" 2>/dev/null
}

update_reserves() {
  for entry in ${VOLUME_RESERVES:-}; do
    mount=${entry%:*}
    case " ${RELEASED_RESERVES:-} " in
    *" ${mount##*/} "*) rm -f "$mount/.koperator-reserve" ;;
    *) fill_reserve "$mount/.koperator-reserve" "${entry##*:}" ;;
    esac
  done
}

# The container exits once, which puts the volumes' names into the Pod's status. Then it waits, because the kubelet's back-off would
# delay the start by minutes.
trap 'exit 143' TERM INT
cat "$waiting" 2>/dev/null
while update_reserves; full=$(list_full_volumes); [ -n "$full" ]; do
  if [ ! -e "$waiting" ]; then
    echo "$full" | tee "$waiting"
    exit 67
  fi
  sleep 1 &
  wait $!
done
rm -f "$waiting"
