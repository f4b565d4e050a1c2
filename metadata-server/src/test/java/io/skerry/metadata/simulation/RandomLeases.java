package io.skerry.metadata.simulation;

import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Random;
import java.util.Set;

/// Open-file leases that change randomly between batches.
///
/// @param open IDs of the leased inodes
record RandomLeases(Set<Long> open) implements OpenFileLeases {
  private static final int MAX_OPEN = 10;

  /// Sometimes opens a random file, and closes one if too many are open.
  void openAndClose(ModelTree model, Random random) {
    List<ModelNode> files =
        random.nextInt(3) == 0
            ? new ModelSnapshot(model).matching(node -> node.key != 0)
            : List.of();
    if (!files.isEmpty()) {
      open.add(files.get(random.nextInt(files.size())).id);
    }
    if (open.size() > MAX_OPEN) {
      open.remove(List.copyOf(open).get(random.nextInt(open.size())));
    }
  }

  @Override
  public long ttlMillis() {
    return 60_000;
  }

  @Override
  public boolean isLeased(int namespace, InodeId inode) {
    return open.contains(inode.value());
  }

  @Override
  public void recordOpen(int namespace, InodeId inode, long session) {}
}
