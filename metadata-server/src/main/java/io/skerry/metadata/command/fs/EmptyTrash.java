package io.skerry.metadata.command.fs;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.inode.TrashPermissions;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.PurgeRights;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Purges trash entries before they expire. Skips entries that no longer exist or that the caller
/// may not purge. Outcome: the number purged.
///
/// @param numbers sequence numbers of {@link TrashedInode} rows
public record EmptyTrash(long nowNanos, Caller caller, int namespace, List<Long> numbers)
    implements NamespaceCommand {
  /// Maximum number of entries per command.
  public static final int MAX_ENTRIES = 1_000;

  public EmptyTrash {
    numbers = List.copyOf(numbers);
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.ADMINISTRATION, SpaceUse.FREES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (numbers.size() > MAX_ENTRIES) {
      throw invalid(
          numbers.size() + " trash entries exceed the per-request limit of " + MAX_ENTRIES);
    }
    TrashPermissions permissions = new TrashPermissions(state, caller, namespace);
    Map<Long, TrashedInode> toPurge = new TreeMap<>();
    for (long number : numbers) {
      Optional<TrashedInode> row = state.get(TrashedInode.key(namespace, number));
      if (row.isPresent() && mayPurge(state, permissions, row.get())) {
        toPurge.put(number, row.get());
      }
    }
    // Purge after all checks, because checking an entry needs its parent, which may also be purged.
    toPurge.values().forEach(new Trash(state, nowNanos)::discard);
    return Outcome.done((long) toPurge.size());
  }

  private boolean mayPurge(Overlay state, TrashPermissions permissions, TrashedInode row)
      throws RejectedException {
    Inode inode = state.get(Inode.key(namespace, row.inode())).orElseThrow();
    int required = Permissions.WRITE | Permissions.EXECUTE;
    // Only the user that deleted a tree is known to have permission on all of it (ADR 0007).
    boolean remover = caller.superuser() || caller.uid() == row.uid();
    return permissions.canManage(row, inode)
        && (inode.children() == 0
            || (remover && Permissions.isAllowed(state, caller, inode, required)))
        // Without an empty directory, the trash entries that were in it could not return.
        && new PurgeRights(state, caller, namespace)
            .covers(row.parent(), inode, /* history= */ inode.children() == 0);
  }
}
