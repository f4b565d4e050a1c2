#!/bin/bash
# Usage: bare-and-hdfs.sh [ROUNDS]
#
# Compares writes and cold reads on the cluster from "hdfs.sh start" with BareStreams, an upper bound on Skerry's
# throughput. Prints each round, then the medians of ROUNDS (default: 5) rounds, excluding a warm-up round. Requires the
# Skerry distribution.
. "$(dirname "$0")/../common.sh"
H="$PEERS_HOME/hdfs/hdfs.sh"; R="$PEERS_WORK/results/bare-and-hdfs"
: "${SKERRY_DISTRIBUTION:=$PEERS_HOME/../../deploy/target/skerry}"
[ -s "$PEERS_WORK/hdfs/pids" ] || usage
. "$SKERRY_DISTRIBUTION/bin/find-java"
find_java || { echo "$java_missing" >&2; exit 1; }
set -eo pipefail
rounds() {
  coproc env GLIBC_TUNABLES=glibc.malloc.hugetlb=1 "$java_home/bin/java" -Xms1g -Xmx1g -XX:+UseSerialGC -XX:+UseTransparentHugePages \
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
    -Dio.netty.jfr.enabled=false -Dio.netty.leakDetection.level=disabled -Djava.library.path="$SKERRY_DISTRIBUTION/lib/native" \
    -cp "$SKERRY_DISTRIBUTION/lib/cli/*" "$PEERS_HOME/skerry/BareStreams.java" "$PEERS_WORK"
  read -r _ <&"${COPROC[0]}"
  for round in $(seq 0 "$1"); do
    echo >&"${COPROC[1]}"; read -r read1 read4 write1 write4 <&"${COPROC[0]}"
    printf "$round bare %s %s\n" seq_read_cold "$read1" par4_read_cold "$read4" seq_write "$write1" par4_write "$write4"
    # Each run starts a cold JVM, so only the second repetition counts.
    "$PEERS_HOME/bench.sh" --cp "$("$H" conf)" --uri "$("$H" uri)" --ops seq,par --reps 2 --seq-mib 512 --par-mib 128 2>"$R.err" |
      awk -v r="$round" '/err=[1-9]/ { print >"/dev/stderr"; exit 1 } $2 ~ /_(read_cold|write)$/ && seen[$2]++ { print r, "hdfs", $2, $8 }'
  done
}
rounds "${1:-5}" | tee "$R"
for measure in seq_write par4_write seq_read_cold par4_read_cold; do ratio "$R" $measure bare hdfs; done
