package io.skerry.metadata.command.delegation;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.fs.CreateEntry;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.OpenForWrite;
import io.skerry.metadata.command.fs.SetExactAttributes;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.session.UsedInodes;
import io.skerry.metadata.model.session.WriteDelegation;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.WriteDelegationId;
import java.util.List;
import java.util.Optional;

/// Executes a command under a write delegation. Outcome: that of the command.
///
/// @param inode the reserved ID, if the command creates an inode
/// @param command a [MakeDirectory] anywhere, a [CreateEntry] in a covered directory, or a
///   [SetExactAttributes] or [OpenForWrite] of a covered inode
/// @param times only for a [CreateEntry] or [SetExactAttributes]
public record DelegatedCommand(
    WriteDelegationId delegation,
    long inode,
    ClientCommand command,
    Optional<AcknowledgedTimes> times)
    implements ClientCommand {
  /// Creates a command whose changes get the leader's time.
  public DelegatedCommand(WriteDelegationId delegation, long inode, ClientCommand command) {
    this(delegation, inode, command, Optional.empty());
  }

  /// Applies [#times]. Must follow all rules that take the current time from a changed inode.
  ///
  /// @param added the entries that this command has added
  public void applyTimes(Overlay changes, List<Dentry> added) {
    times.ifPresent(it -> it.apply(changes, inode, added));
  }

  @Override
  public CommandProperties properties() {
    return command.properties();
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    WriteDelegation held = WriteDelegationRules.require(state, delegation);
    return switch (command) {
      case MakeDirectory _ -> create(state, held);
      case CreateEntry it when !(it.create() instanceof MakeLink) -> {
        Outcome outcome = create(state, held);
        for (RowKey<?> entry : state.changed(Table.DENTRY).keySet()) {
          requireCovered(held, HistoryRow.inodeOf(entry));
        }
        yield outcome;
      }
      case SetExactAttributes it -> {
        requireCovered(held, new PathWalk(state, it.caller()).resolve(it.target()).id().value());
        yield it.execute(state);
      }
      case OpenForWrite it -> open(state, held, it);
      default -> throw RejectedException.invalid("A write delegation does not allow this change");
    };
  }

  /// Returns whether the holder may need this command to answer a recall. Such a command must not
  /// wait for another write delegation.
  public boolean isFlush() {
    return !(command instanceof MakeDirectory);
  }

  private Outcome create(Overlay state, WriteDelegation held) throws RejectedException {
    requireCovered(held, inode);
    UsedInodes empty = UsedInodes.emptyPage(delegation.namespace(), held.id(), inode);
    UsedInodes used = state.get(empty.key()).orElse(empty);
    if (used.contains(inode)) {
      throw RejectedException.invalid("Inode ID " + inode + " has already been used");
    }
    state.put(used.plus(inode));
    state.useReservedInode(inode);
    return command.execute(state);
  }

  /// Ignores the mode, which the owner could change anyway.
  private static Outcome open(Overlay state, WriteDelegation held, OpenForWrite open)
      throws RejectedException {
    Inode file = new PathWalk(state, open.caller()).resolve(open.target());
    requireCovered(held, file.id().value());
    Permissions.requireOwner(open.caller(), file);
    var target =
        new FileTarget(
            file.namespace(),
            file.id(),
            List.of(),
            /* follow= */ false,
            FileTarget.OpenProof.RECENT_FOR_WRITE);
    return new OpenForWrite(
            open.nowNanos(), open.caller(), target, open.wrappedKey(), open.request())
        .execute(state);
  }

  private static void requireCovered(WriteDelegation held, long id) throws RejectedException {
    if (!held.covers(id)) {
      throw RejectedException.notPermitted("The write delegation does not cover inode " + id);
    }
  }
}
