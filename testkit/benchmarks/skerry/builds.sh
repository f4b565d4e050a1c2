#!/bin/bash
# Usage: builds.sh BASELINE [ROUNDS]
#
# Compares SKERRY_DISTRIBUTION (default: this build) with the distribution BASELINE. Each runs its own client, one
# metadata server and three storage nodes, whose metrics are scraped every 15 s. They are benchmarked in alternating
# order, ROUNDS (5) times after a warm-up round. Prints the median operations or MB per second, and the median and range
# of the ratios within a round. Needs curl and jq.
. "$(dirname "$0")/../common.sh"
set -euo pipefail
[ -x "${1:-}/bin/skerry" ] || usage
declare -A homes=([baseline]=$1 [current]=${SKERRY_DISTRIBUTION:-$PEERS_HOME/../../deploy/target/skerry})
rounds=${2:-5}
results=$PEERS_WORK/results/builds
export SKERRY_SERVER_HEAP=${PEERS_HEAP#-Xmx} SKERRY_SERVER_OPTS=${SKERRY_SERVER_OPTS:--XX:+TieredCompilation}
export SKERRY_WARM=0

# dev BUILD ARGUMENT...
dev() {
  SKERRY_DIR=$PEERS_WORK/builds-$1 "${homes[$1]}/bin/skerry" dev "${@:2}" >/dev/null
}

# bench ROUND BUILD ARGUMENT...: prints "ROUND BUILD WORKLOAD RATE" lines.
bench() {
  SKERRY_DIR=$PEERS_WORK/builds-$2 "${homes[$2]}/bin/skerry" bench "${@:3}" --json |
    jq -r --arg prefix "$1 $2 $3" '.phases[] | "\($prefix)-\(.op) \(.rate * ([.bytesPerOp / 1e6, 1] | max))"'
}

scrape() {
  while sleep 15; do
    sed -n 's|.*statusPort: *\([0-9]*\)|127.0.0.1:\1/metrics|p' "$PEERS_WORK"/builds-*/cluster.yaml |
      xargs curl -s --noproxy '*' || true
  done
}

scrape >/dev/null 2>&1 &
trap 'set +e; kill $!; dev baseline wipe; dev current wipe' EXIT
order=(baseline current)
for build in "${order[@]}"; do
  dev "$build" start --metadata 1 --storage 3 --worker 0
done
for round in $(seq 0 "$rounds"); do
  for build in "${order[@]}"; do
    bench "$round" "$build" meta --threads 16 --seconds 2 --warm-up 1
    bench "$round" "$build" small --bytes 32768 --threads 16 --seconds 3 --warm-up 3
    bench "$round" "$build" io --threads 1 --size 256 --rounds 1 --warm-up 1
  done
  order=("${order[1]}" "${order[0]}")
  echo "round $round of $rounds done" >&2
done >"$results"

awk '{ rate[$1, $2, $3] = $4 }
  ++seen[$1, $3] == 2 { printf "%s ratio %s %.3f\n", $1, $3, rate[$1, "current", $3] / rate[$1, "baseline", $3] }' \
  "$results" >"$results.paired"
print_machine
awk '!seen[$3]++ { print $3 }' "$results" | while read -r workload; do
  printf '%-20s baseline %7.0f  current %7.0f  ratio %s (%s)\n' "$workload" \
    "$(median "$results" baseline "$workload")" "$(median "$results" current "$workload")" \
    "$(median "$results.paired" ratio "$workload")" \
    "$(samples "$results.paired" ratio "$workload" | sed -n '1p;$p' | paste -sd-)"
done
