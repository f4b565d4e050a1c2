#!/bin/bash
# Usage: seaweedfs.sh start | stop | clean | uri | pids
#
# Runs one master, three volume servers and a filer on loopback, with three replicas and encrypted volume data.
# WEED names the executable (default: weed).
. "$(dirname "$0")/../common.sh"
D="$PEERS_WORK/seaweedfs"; MASTER=127.0.0.1:9333; FILER=127.0.0.1:8888
server() { # NAME ROLE OPTION...
  mkdir -p "$D/$1"
  spawn "$D" "$1" "${WEED:-weed}" -logtostderr "$2" -ip=127.0.0.1 -ip.bind=127.0.0.1 "${@:3}"
}
start() {
  clean
  server master master -port="${MASTER#*:}" -mdir="$D/master" -peers=none -defaultReplication=002 -telemetry=false
  for i in 1 2 3; do
    # The conda-forge build can see 0% free space on a mostly empty disk, and would stop writing after a minute.
    server "volume$i" volume -port=$((9340 + i)) -dir="$D/volume$i" -mserver=$MASTER -max=32 -minFreeSpace=0 \
      -preStopSeconds=0
  done
  server filer filer -port="${FILER#*:}" -master=$MASTER -defaultStoreDir="$D/filer" -localSocket="$D/filer.sock" \
    -defaultReplicaPlacement=002 -encryptVolumeData
  while [ $SECONDS -lt 120 ]; do
    head -c 4096 /dev/zero | curl -fs --noproxy '*' -m 10 -F file=@- "http://$FILER/first" >/dev/null && return
    sleep 0.5
  done
  echo "SeaweedFS did not start:" >&2; tail -n 5 "$D"/*.out >&2; return 1
}
clean() { stop_pids "$D"; rm -rf "$D"; }
case "$1" in
  start) start;;
  stop) stop_pids "$D";;
  clean) clean;;
  uri) echo "http://$FILER";;
  pids) echo "$D/pids";;
  *) usage;;
esac
