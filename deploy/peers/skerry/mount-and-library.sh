#!/bin/bash
# Usage: mount-and-library.sh [ROUNDS]
#
# Compares the mount with the Java library on the cluster from "mount.sh start": sequential writes and cold reads
# (MB/s), and create and stat with 16 threads (operations per second). Prints each round, then the medians and ratios of
# ROUNDS (default: 5) rounds, excluding a warm-up round.
. "$(dirname "$0")/../common.sh"
set -eo pipefail
S="$PEERS_HOME/skerry/mount.sh"; M="$("$S" uri)"; R="$PEERS_WORK/results/mount-and-library"
mountpoint -q "$M" || usage
bench_mount() {
  "$PEERS_HOME/bench.sh" --base-cp none --uri "$M" --base "/turn-$$-$round" "$@" |
    awk '/err=[1-9]/ { print >"/dev/stderr"; exit 1 }
      $2 == "seq_write" || $2 == "seq_read_cold" { print $2, $8 } $2 == "create_empty" || $2 == "stat" { print $2, $6 }' |
    sed "s/^/$round mount /"
}
bench_library() {
  "$S" cli bench "$@" |
    awk '$1 == "seq_write" { print $1, $6 } $1 == "seq_read" { print "seq_read_cold", $6 } $1 == "create_empty" || $1 == "stat" { print $1, $5 }' |
    sed "s/^/$round library /"
}
{
  # Run the streams first, because the metadata rounds leave the servers busy purging files.
  for round in $(seq 0 "${1:-5}"); do
    bench_mount --ops seq --reps $((round ? 1 : 8)) --seq-mib 512 # the library warms up in each round
    bench_library io --threads 1 --size 512 --cold
  done
  for round in $(seq 0 "${1:-5}"); do
    bench_mount --ops meta --meta-threads 16 --secs 4
    bench_library meta --threads 16 --seconds 4
  done
} | tee "$R"
for measure in seq_write seq_read_cold create_empty stat; do ratio "$R" $measure mount library; done
