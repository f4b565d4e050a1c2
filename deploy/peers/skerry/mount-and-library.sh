#!/bin/bash
# mount-and-library.sh [ROUNDS] : the mount of "mount.sh start" and the library in turn on the same servers: one stream
# written and read cold (MB/s), files made and looked at by 16 threads (a second). Prints every round, then the medians
# of all (5) but a first one that warms up, and the mount's share of the library's speed.
. "$(dirname "$0")/../common.sh"
set -eo pipefail
S="$PEERS_HOME/skerry/mount.sh"; M="$("$S" uri)"; R="$PEERS_WORK/results/mount-and-library"
mountpoint -q "$M" || { sed -n '2,4p' "$0"; exit 2; }
by_mount() {
  "$PEERS_HOME/bench.sh" --base-cp none --uri "$M" --base "/turn-$$-$round" "$@" |
    awk '/err=[1-9]/ { print >"/dev/stderr"; exit 1 }
      $2 == "seq_write" || $2 == "seq_read_cold" { print $2, $8 } $2 == "create_empty" || $2 == "stat" { print $2, $6 }' |
    sed "s/^/$round mount /"
}
by_library() {
  "$S" cli bench "$@" |
    awk '$1 == "seq_write" { print $1, $6 } $1 == "seq_read" { print "seq_read_cold", $6 } $1 == "create_empty" || $1 == "stat" { print $1, $5 }' |
    sed "s/^/$round library /"
}
{
  # All streams first: the servers purge for a while what the other rounds have made.
  for round in $(seq 0 "${1:-5}"); do
    by_mount --ops seq --reps $((round ? 1 : 8)) --seq-mib 512 # the library warms up in each round
    by_library io --threads 1 --size 512 --cold
  done
  for round in $(seq 0 "${1:-5}"); do
    by_mount --ops meta --meta-threads 16 --secs 4
    by_library meta --threads 16 --seconds 4
  done
} | tee "$R"
for measure in seq_write seq_read_cold create_empty stat; do ratio "$R" $measure mount library; done
