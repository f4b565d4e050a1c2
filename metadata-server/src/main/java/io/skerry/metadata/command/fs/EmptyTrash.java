package io.skerry.metadata.command.fs;

import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.TrashedInode;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.inode.TrashPermissions;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Purges trash entries before they expire. Skips entries that no longer exist or that the caller
/// may not purge. Outcome: the number purged.
///
/// @param numbers sequence numbers of {@link TrashedInode} rows
public record EmptyTrash(long nowNanos, Caller caller, int namespace, List<Long> numbers)
    implements NamespaceCommand {
  /// Maximum number of entries per command.
  public static final int MAX_NUMBERS = 1_000;

  public EmptyTrash {
    numbers = List.copyOf(numbers);
  }

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    if (numbers.size() > MAX_NUMBERS) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT, numbers.size() + " trash entries exceed the per-request limit of " + MAX_NUMBERS);
    }
    TrashPermissions rights = new TrashPermissions(state, caller, namespace);
    Map<Long, TrashedInode> going = new TreeMap<>();
    for (long number : numbers) {
      state
          .get(TrashedInode.key(namespace, number))
          .filter(row -> removable(state, rights, row))
          .ifPresent(row -> going.put(number, row));
    }
    // Purge after all checks, because checking an entry needs its parent, which may also be purged.
    going.values().forEach(new Trash(state, nowNanos)::discard);
    return Outcome.done((long) going.size());
  }

  private boolean removable(Overlay state, TrashPermissions rights, TrashedInode row) {
    Inode inode = state.get(Inode.key(namespace, row.inode())).orElseThrow();
    int all = Permissions.WRITE | Permissions.EXECUTE;
    // Only the user that deleted a tree is known to have permission on all of it (ADR 0081).
    boolean remover = caller.superuser() || caller.uid() == row.uid();
    return rights.decides(row, inode)
        && (inode.children() == 0 || (remover && Permissions.allow(state, caller, inode, all)));
  }
}
