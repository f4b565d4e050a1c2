#!/bin/bash
# compare.sh hdfs|hdfs-enc|ozone|moosefs|tree [ROUNDS]: benchmarks a peer and Skerry's Hadoop client alternately, ROUNDS (5)
# times after one warm-up round, and prints medians, ranges and ratios. "tree" runs tree.sh on MooseFS and Skerry mounts.
# Both systems must be running ("skerry/skerry.sh start" or "skerry/mount.sh start", and the peer's script).
# ROUNDS 0 prints the previous results again. Exit code: 0 on success, 2 if a measurement failed.
. "$(dirname "$0")/common.sh"
set -o pipefail
N="$1"; ROUNDS="${2:-5}"; R="$PEERS_WORK/results/compare-$N"
case "$N" in
  hdfs | ozone) OPS=seq,par,small,rand;;
  hdfs-enc) OPS=seq,par;;
  moosefs) OPS=small;;
  tree) OPS=unpack;;
  *) OPS=;;
esac
fail() { echo "compare.sh: $*" >&2; exit 2; }
[ -n "$OPS" ] && [[ $ROUNDS =~ ^[0-9]+$ ]] || usage
SKERRY_SCRIPT="$PEERS_HOME/skerry/skerry.sh"; PEER=${N%-enc}
[ "$N" != tree ] || { SKERRY_SCRIPT="$PEERS_HOME/skerry/mount.sh"; PEER=moosefs; }
PEER_SCRIPT="$PEERS_HOME/$PEER/$PEER.sh"

# run_once SCRIPT: prints "WORKLOAD/THREADS VALUE" lines, in MB/s for streams and operations per second otherwise.
run_once() {
  if [ "$N" = tree ]; then
    "$PEERS_HOME/tree.sh" "$("$1" uri)" 1 | awk 'NF != 5 { exit 1 } { print "unpack/1", 5000 / $2 }'
    return
  fi
  local options
  case "$1" in
    */moosefs.sh) options=(--base-cp none);;
    */hdfs.sh) options=(--cp "$("$1" conf)");;
    */ozone.sh) options=(--base-cp ozone --cp "$("$1" conf)" --base "$("$1" base)");;
    *) options=(--cp "$("$1" conf)" --base "$("$1" base)");;
  esac
  # Each run starts a cold JVM, so the first workloads run twice and only the later result counts.
  timeout 1500 $("$1" wrap) "$PEERS_HOME/bench.sh" "${options[@]}" --uri "$("$1" uri)" --ops "$OPS" --secs 3 --reps 2 \
    --seq-mib 512 --par-mib 128 --small-threads 8,1,8,32 ${MEASURE_FLAGS:-} 2>>"$R.err" |
    awk '/err=[1-9]/ { print >"/dev/stderr"; failed = 1 }
      $3 ~ /^T=/ { last[$2 "/" substr($3, 3)] = $2 ~ /^(seq|par4)_/ ? $8 : $6 }
      END { if (failed) exit 1; for (cell in last) print cell, last[cell] }'
}
rounds() {
  for round in $(seq 0 "$ROUNDS"); do
    run_once "$SKERRY_SCRIPT" | sed "s/^/$round skerry /" || fail "Skerry failed in round $round; is it running? See $R.err"
    run_once "$PEER_SCRIPT" | sed "s/^/$round $PEER /" || fail "$PEER failed in round $round; is it running? See $R.err"
    echo "round $round of $ROUNDS done" >&2
  done >"$R.new"
  mv "$R.new" "$R"
}
# spread SYSTEM CELL: prints "MEDIAN MIN MAX".
spread() { echo "$(median "$R" "$1" "$2") $(samples "$R" "$1" "$2" | sed -n '1p;$p' | xargs)"; }
report() {
  awk '{ print $3 }' "$R" | sort -uV | while read -r cell; do
    echo "${cell/\// } $(spread skerry "$cell") $(spread "$PEER" "$cell")"
  done | awk -v peer="${N/tree/moosefs}" '
    BEGIN { print "| workload | threads | Skerry | " peer " | ratio |\n|---|---|---|---|---|" }
    NF != 8 || $6 <= 0 { printf "| %s | %s | | | not measured |\n", $1, $2; code = 2; next }
    { printf "| %s | %s | %.0f (%.0f to %.0f) | %.0f (%.0f to %.0f) | %.2f |\n", $1, $2, $3, $4, $5, $6, $7, $8, $3 / $6 }
    END { exit code }'
}
if [ "$ROUNDS" -gt 0 ]; then
  if [ "$PEER" = hdfs ]; then
    mode=${N#hdfs}; mode=${mode:--plain}
    [ "-$(cat "$PEERS_WORK/hdfs/mode" 2>/dev/null)" = "$mode" ] || fail "start HDFS with: hdfs/hdfs.sh start ${mode#-}"
  fi
  : >"$R.err"
  locked rounds || exit 2
fi
[ -s "$R" ] || fail "no results in $R; run at least one round"
report
