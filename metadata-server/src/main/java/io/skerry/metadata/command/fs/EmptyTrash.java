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

/// Does away with things in the trash before their time. What the caller may not remove stays, and
/// what is not there any more is no error. Outcome: how many went.
///
/// @param numbers of the {@link Trashed}
public record EmptyTrash(long nowNanos, Caller caller, int namespace, List<Long> numbers)
    implements NamespaceCommand {
  /// Things that one command may name.
  public static final int MAX_NUMBERS = 1_000;

  public EmptyTrash {
    numbers = List.copyOf(numbers);
  }

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    if (numbers.size() > MAX_NUMBERS) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT, numbers.size() + " things are more than " + MAX_NUMBERS);
    }
    TrashPermissions rights = new TrashPermissions(state, caller, namespace);
    Map<Long, TrashedInode> going = new TreeMap<>();
    for (long number : numbers) {
      state
          .get(TrashedInode.key(namespace, number))
          .filter(row -> removable(state, rights, row))
          .ifPresent(row -> going.put(number, row));
    }
    // Only now: without its directory nobody could say whose something is.
    going.values().forEach(new Trash(state, nowNanos)::discard);
    return Outcome.done((long) going.size());
  }

  private boolean removable(Overlay state, TrashPermissions rights, TrashedInode row) {
    Inode inode = state.get(Inode.key(namespace, row.inode())).orElseThrow();
    int all = Permissions.WRITE | Permissions.EXECUTE;
    // Only who has removed a tree is known to have the rights on all of it (ADR 0081).
    boolean remover = caller.superuser() || caller.uid() == row.uid();
    return rights.decides(row, inode)
        && (inode.children() == 0 || (remover && Permissions.allow(state, caller, inode, all)));
  }
}
