#!/bin/bash
# Usage: skerry.sh [--mount] start | stop | clean | cli ARGS... | conf | uri | pids | idle | clitime
#
# Runs three metadata servers and three storage nodes, each in a JVM with PEERS_HEAP and default JIT thresholds.
# Encryption, mutual TLS and fsync are always on. --mount uses a FUSE mount instead of the Hadoop connector. Requires a
# built distribution (mvn -q install -DskipTests) or SKERRY_DISTRIBUTION.
. "$(dirname "$0")/../common.sh"
FRONT_END=hadoop; [ "$1" = --mount ] && { FRONT_END=mount; shift; }
ROOT="$(cd "$PEERS_HOME/../.." && pwd)"
: "${SKERRY_DISTRIBUTION:=$ROOT/deploy/target/skerry}"
D="$PEERS_WORK/skerry-$FRONT_END"; M="$D/mnt"; mkdir -p "$D"
export SKERRY_DIR="$D/cluster" SKERRY_NO_BUILD=1 SKERRY_SERVER_HEAP="${PEERS_HEAP#-Xmx}"
export SKERRY_SERVER_OPTS="-XX:Tier4InvocationThreshold=5000 -XX:Tier4MinInvocationThreshold=600 -XX:Tier4CompileThreshold=15000 -XX:Tier4BackEdgeThreshold=40000"
skerry() { "$SKERRY_DISTRIBUTION/bin/skerry" "$@"; }
field() { skerry dev status --json | tr ',{' '\n\n' | sed -n "s/^ *\"$1\" *: *\"*\([^\"}]*\).*/\1/p"; }
connector() { ls "$ROOT"/client/hadoop/target/skerry-client-hadoop-*-shaded.jar; }
# Builds missing or stale startup caches, so that results do not depend on how the distribution was built.
warm() {
  local lib="$SKERRY_DISTRIBUTION/lib"
  [ -s "$lib/metadata.aot" ] && [ -z "$(find "$lib/metadata" -prune -newercm "$lib/metadata.aot")" ] && return
  SKERRY_SERVER_OPTS= skerry warm >&2 9>&-
}
start() {
  warm || return 1
  clean 2>/dev/null; mkdir -p "$D"; local t0; t0=$(now_ms)
  skerry dev start --metadata 3 --storage 3 --worker 0 >"$D/start.out" 2>&1 9>&- || { tail -n 5 "$D/start.out"; return 1; }
  if [ $FRONT_END = mount ]; then
    mkdir -p "$M"; skerry mount /demo "$M" >"$D/mount.out" 2>&1 9>&- || { cat "$D/mount.out"; return 1; }
    head -c 4096 /dev/zero >"$M/first" && sync "$M/first" && rm "$M/first" || return 1
    awk -v a="$t0" -v b="$(now_ms)" 'BEGIN{printf "START_TO_FIRST_WRITE_S %.1f\n", (b-a)/1000}'
  else
    local w; w=$("$PEERS_HOME/bench.sh" --cp "$(conf)" --uri "$(uri)" --base /demo --ops firstwrite --timeout 120 2>"$D/first.err" | grep FIRSTWRITE) && [[ $w != *never* ]] || { echo "first write failed: $w"; return 1; }
    echo "$w" | awk -v t="$t0" '{printf "START_TO_FIRST_WRITE_S %.1f\n", ($2-t)/1000}'
  fi
  # The other systems keep no history either.
  skerry --as admin namespace set --force demo versions=disabled >>"$D/start.out" 2>&1 9>&-
}
conf() {
  mkdir -p "$D/conf-client"; echo '<configuration/>' >"$D/conf-client/core-site.xml"; cp "$PEERS_HOME/bench/conf/log4j.properties" "$D/conf-client/"
  echo "$D/conf-client:$(connector)"
}
uri() { if [ $FRONT_END = mount ]; then echo "$M"; else echo "skerry://$(field cluster | head -n 1)/"; fi; }
pids() { field pid >"$D/pids"; [ $FRONT_END != mount ] || pgrep -f "Main mount .*/demo $M\$" >>"$D/pids"; echo "$D/pids"; }
clean() { ! grep -qF " $M " /proc/mounts || skerry unmount "$M" || umount -l "$M"; skerry dev wipe >/dev/null 2>&1; rm -rf "$D"; }
case "$1" in
  start) start;;
  stop|clean) clean;;
  conf) conf;;
  uri) uri;;
  pids) pids;;
  base) [ $FRONT_END = mount ] && echo "$M/bench" || echo /demo/bench;;
  wrap) echo "env SKERRY_DIR=$SKERRY_DIR";;  # lets clients find the cluster
  cli) shift; skerry "$@";;
  clitime) for i in 1 2 3 4 5; do a=$(now_ms); if [ $FRONT_END = mount ]; then ls -l "$M" >/dev/null; else skerry ls /demo >/dev/null; fi; echo "cli_ls_s $(awk -v d=$(( $(now_ms)-a )) 'BEGIN{printf "%.3f", d/1000}')"; done;;
  idle) pids >/dev/null; echo "idle_cpu_pct_of_one_core $(idle_cpu "$D/pids" "${2:-20}")"; set -- $(rss_cpu "$D/pids"); echo "rss_mib $1 sum_of_peaks_mib $2";;
  extra) [ $FRONT_END != mount ] || { "$PEERS_HOME/tree.sh" "$M"; "$PEERS_HOME/fio-rand.sh" "$M"; };;
  *) usage;;
esac
