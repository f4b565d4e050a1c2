#!/bin/bash
# listing.sh DIR [ROUNDS] : `ls -l` of 10,000 empty files on a mount, ROUNDS (5) times: after a pause in which the mount has
# given back what it kept, and again at once. Seconds, one line a round. The files stay in DIR/listing for the next run.
. "$(dirname "$0")/common.sh"
[ -d "$1" ] || { sed -n '2,3p' "$0"; exit 2; }
L="$1/listing"
if [ ! -d "$L" ]; then
  mkdir -p "$L.new" && (cd "$L.new" && seq -f f%g 10000 | xargs touch) && mv "$L.new" "$L" || exit 1
fi
for _ in $(seq "${2:-5}"); do
  sleep 7
  first=$(took ls -l "$L") && again=$(took ls -l "$L") || exit 1
  echo "list_first_again_s$first$again"
done
