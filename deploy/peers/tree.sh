#!/bin/bash
# tree.sh DIR [ROUNDS] : unpacks a tree of 5,000 small files (512 to 4,095 bytes, 50 folders) on a mount ROUNDS (3) times, each
# looked through twice with `ls -lR` and removed again. Seconds, one line a round.
. "$(dirname "$0")/common.sh"
M="$1"; [ -d "$M" ] || { sed -n '2,3p' "$0"; exit 2; }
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
  echo "tree_unpack_list_list_remove_s$(took tar xf "$A" --no-same-owner -C "$M/tree-$round")$(took ls -lR "$M/tree-$round")$(took ls -lR "$M/tree-$round")$(took rm -r "$M/tree-$round")"
done
