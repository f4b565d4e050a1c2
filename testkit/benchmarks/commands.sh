#!/bin/bash
# Usage: commands.sh [BASELINE_DISTRIBUTION]
#
# Times whole commands: uploading a tree, and uploading and downloading a file of random bytes. Starts new clusters with
# three replicas, alternates between them, verifies all contents, and prints medians and ranges. Round 0 runs on cold
# servers and is reported separately. The clusters that are not being measured stay idle.
#   ROUNDS                rounds after round 0 (default: 5)
#   SIZE_MIB              size of the file (default: 512); each round stores it three times per system
#   TREE                  directory of regular files (default: this repository at HEAD)
#   SKERRY_DISTRIBUTION   the build to measure (default: deploy/target/skerry)
#   WARM                  0 skips "skerry warm"
#   WEED                  the SeaweedFS executable (default: weed)
. "$(dirname "$0")/common.sh"
set -o pipefail
ROOT="$(cd "$PEERS_HOME/../.." && pwd)"; D="$PEERS_WORK/commands"; R="$PEERS_WORK/results/commands"
: "${ROUNDS:=5}" "${SIZE_MIB:=512}" "${WEED:=weed}" "${SKERRY_DISTRIBUTION:=$ROOT/deploy/target/skerry}"
[[ $# -le 1 && $1 != -* && $ROUNDS =~ ^[1-9][0-9]*$ && $SIZE_MIB =~ ^[1-9][0-9]*$ ]] || usage
declare -A LAUNCHER=([skerry]="$SKERRY_DISTRIBUTION/bin/skerry")
[ -z "$1" ] || LAUNCHER[baseline]="$1/bin/skerry"
SYSTEMS=(skerry ${1:+baseline} seaweedfs)
SEAWEEDFS="$PEERS_HOME/seaweedfs/seaweedfs.sh"; FILER=$("$SEAWEEDFS" uri)
unset SKERRY_CLUSTER SKERRY_AS
export no_proxy=127.0.0.1 SKERRY_WARM=0

fail() { echo "commands.sh: $*" >&2; exit 2; }
quietly() { "$@" >"$D/output" 2>&1 9>&- || { tail "$D/output" >&2; fail "failed: $*"; }; }
skerry() { SKERRY_NO_S3=1 SKERRY_DIR="$D/$system" "${LAUNCHER[$system]}" "$@"; }
start() {
  for system in "${!LAUNCHER[@]}"; do
    [ "$WARM" = 0 ] || quietly build_caches "${LAUNCHER[$system]%/bin/skerry}"
    quietly skerry dev start --metadata 3 --storage 3 --worker 0
    skerry dev status --json | grep -oP '"pid" *: *\K\d+' >"$D/$system.pids" || fail "$system has no servers"
  done
  quietly "$SEAWEEDFS" start
  cp "$("$SEAWEEDFS" pids)" "$D/seaweedfs.pids"
}
clean() {
  for system in "${!LAUNCHER[@]}"; do [ ! -d "$D/$system" ] || skerry dev wipe >/dev/null; done
  "$SEAWEEDFS" clean
  rm -rf "$D"
}
server_ticks() { rss_cpu "$D/$system.pids" | cut -d' ' -f3; }
# measure WORKLOAD COMMAND...: records "ROUND SYSTEM WORKLOAD/METRIC VALUE" lines.
measure() {
  sync # do not charge this command for earlier writes
  local before; before=$(server_ticks)
  SKERRY_DIR="$D/$system" quietly env time -o "$D/time" -f '%e %U %S %M' "${@:2}"
  awk -v key="$round $system $1" -v ticks=$(($(server_ticks) - before)) '{
    print key "/wall", $1; print key "/client", $2 + $3
    print key "/servers", ticks / 100; print key "/rss", int($4 / 1024) }' "$D/time" >>"$R"
}
run_skerry() {
  measure put-tree "${LAUNCHER[$system]}" put -r "$D/tree" "/demo/tree-$round"
  measure put "${LAUNCHER[$system]}" put "$D/large" "/demo/large-$round"
  measure get "${LAUNCHER[$system]}" get "/demo/large-$round" "$D/copy/large"
  quietly skerry get -r "/demo/tree-$round" "$D/copy/tree"
}
run_seaweedfs() {
  measure put-tree "$WEED" filer.copy "$D/tree" "$FILER/$round/"
  measure put "$WEED" filer.copy "$D/large" "$FILER/$round/"
  measure get curl -fsS -o "$D/copy/large" "$FILER/$round/large"
  find "$D/tree" -type f -printf '%P\n' | awk -v from="$FILER/$round/tree" -v to="$D/copy/tree" '{
    print "output = \"" to "/" $0 "\""
    gsub(/%/, "%25"); gsub(/ /, "%20"); gsub(/#/, "%23"); gsub(/\?/, "%3F")
    print "url = \"" from "/" $0 "\"" }' >"$D/urls"
  quietly curl -fgsS --fail-early --create-dirs -K "$D/urls"
}
report() {
  print_machine
  echo "| workload | system | seconds | client CPU s | server CPU s | client peak RSS, MiB | seconds, cold |"
  echo "|---|---|---|---|---|---|---|"
  for workload in put-tree put get; do
    for system in "${SYSTEMS[@]}"; do
      printf '| %s | %s |' "$workload" "$system"
      for cell in "$workload"/{wall,client,servers,rss}; do
        printf ' %s (%s to %s) |' "$(median "$R" "$system" "$cell")" $(samples "$R" "$system" "$cell" | sed -n '1p;$p')
      done
      sed -n "s,^0 $system $workload/wall\(.*\),\1 |,p" "$R"
    done
  done
}

for program in "${LAUNCHER[@]}" "$WEED" time curl; do type -P "$program" >/dev/null || fail "$program: not found"; done
exec 9>>"$PEERS_LOCK" && flock 9 || exit 2
clean
trap clean EXIT
mkdir -p "$D/tree"
if [ -n "$TREE" ]; then tar c -C "$TREE" .; else git -C "$ROOT" archive HEAD; fi | tar x -C "$D/tree" || exit 2
find "$D/tree" -mindepth 1 -type d -empty -delete # the download from SeaweedFS covers only files
head -c "${SIZE_MIB}M" /dev/urandom >"$D/large" || exit 2
start
: >"$R"
for round in $(seq 0 "$ROUNDS"); do
  first=$((round % ${#SYSTEMS[@]}))
  for system in "${SYSTEMS[@]:first}" "${SYSTEMS[@]:0:first}"; do
    mkdir "$D/copy"
    if [ "$system" = seaweedfs ]; then run_seaweedfs; else run_skerry; fi
    cmp "$D/large" "$D/copy/large" && diff -rq "$D/tree" "$D/copy/tree" || fail "$system returned different contents"
    rm -rf "$D/copy"
  done
  echo "round $round of $ROUNDS done" >&2
done
report
