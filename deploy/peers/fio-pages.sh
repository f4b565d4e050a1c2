#!/bin/bash
# fio-pages.sh DIR [SECONDS] : what a database does on a mount: reads and writes of 8 KiB at random places of a file of
# 64 MiB, past the kernel's cache, with an fsync after every eight; then writes alone, with an fsync after 1, 8 and 200.
# 4,000 writes come first. Operations a second.
set -eo pipefail
M="$1"; [ -d "$M" ] || { sed -n '2,4p' "$0"; exit 2; }
F="$M/pages-$$"; trap 'rm -f "$F"' EXIT
pages() { fio --name=pages --filename="$F" --size=64m --bs=8k --direct=1 --norandommap --minimal "$@"; }
dd if=/dev/urandom of="$F" bs=1M count=64 status=none
pages --rw=randwrite --number_ios=4000 --fsync=100 >/dev/null
pages --rw=randrw --fsync=8 --time_based --runtime="${2:-15}" | awk -F';' '{print "pages_reads_writes_per_s", $8, $49}'
for N in 1 8 200; do
  pages --rw=randwrite --fsync=$N --end_fsync=1 --time_based --runtime="${2:-15}" |
    awk -F';' -v n=$N '{print "pages_writes_per_s_fsync_" n, $49}'
done
