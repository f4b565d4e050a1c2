#!/bin/bash
# Usage: listing.sh DIR [ROUNDS]
#
# Times `ls -l` of 10,000 empty files on a mount, after its caches have expired and again immediately. Prints seconds
# for each of ROUNDS (default: 5) rounds. Leaves the files in DIR/listing for later runs.
. "$(dirname "$0")/common.sh"
[ -d "$1" ] || usage
L="$1/listing"
if [ ! -d "$L" ]; then
  mkdir -p "$L.new" && (cd "$L.new" && seq -f f%g 10000 | xargs touch) && mv "$L.new" "$L" || exit 1
fi
for _ in $(seq "${2:-5}"); do
  sleep 7
  first=$(time_command ls -l "$L") && again=$(time_command ls -l "$L") || exit 1
  echo "list_first_again_s$first$again"
done
