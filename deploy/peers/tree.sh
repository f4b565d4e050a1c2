#!/bin/bash
# Usage: tree.sh DIR [ROUNDS]
#
# Unpacks 5,000 files (512 to 4,095 bytes, in 50 directories) on a mount, runs `ls -lR` twice and deletes them. Prints
# seconds for each of ROUNDS (default: 3) rounds.
. "$(dirname "$0")/common.sh"
M="$1"; [ -d "$M" ] || usage
T="$PEERS_WORK/tree"; A="$PEERS_WORK/tree.tar"
if [ ! -s "$A" ]; then
  rm -rf "$T"; RANDOM=1
  for d in $(seq 50); do
    mkdir -p "$T/d$d"
    for f in $(seq 100); do head -c $((512 + RANDOM % 3584)) /dev/urandom >"$T/d$d/f$f"; done
  done
  tar cf "$A" -C "$PEERS_WORK" tree && rm -rf "$T"
fi
for round in $(seq "${2:-3}"); do
  mkdir "$M/tree-$round" || exit 1
  echo "tree_unpack_list_list_remove_s$(time_command tar xf "$A" --no-same-owner -C "$M/tree-$round")$(time_command ls -lR "$M/tree-$round")$(time_command ls -lR "$M/tree-$round")$(time_command rm -r "$M/tree-$round")"
done
