#!/bin/bash
# Usage: fio-pages.sh DIR [SECONDS]
#
# Simulates a database with random 8 KiB direct I/O on a 64 MiB file. After 4,000 warm-up writes, measures mixed I/O
# with an fsync every 8 writes, then writes alone with an fsync every 1, 8 and 200. Prints operations per second.
. "$(dirname "$0")/common.sh"
set -eo pipefail
M="$1"; [ -d "$M" ] || usage
F="$M/pages-$$"; trap 'rm -f "$F"' EXIT
pages() { fio --name=pages --filename="$F" --size=64m --bs=8k --direct=1 --norandommap --minimal "$@"; }
dd if=/dev/urandom of="$F" bs=1M count=64 status=none
pages --rw=randwrite --number_ios=4000 --fsync=100 >/dev/null
pages --rw=randrw --fsync=8 --time_based --runtime="${2:-15}" | awk -F';' '{print "pages_reads_writes_per_s", $8, $49}'
for N in 1 8 200; do
  pages --rw=randwrite --fsync=$N --end_fsync=1 --time_based --runtime="${2:-15}" |
    awk -F';' -v n=$N '{print "pages_writes_per_s_fsync_" n, $49}'
done
