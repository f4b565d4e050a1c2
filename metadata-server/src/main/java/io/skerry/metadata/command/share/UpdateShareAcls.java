package io.skerry.metadata.command.share;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.rules.share.ShareAcls;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Gives a page of a shared tree the ACL entries of a share, or removes them if the share is no
/// longer active. Idempotent. Outcome: the numbers of changed, opened and restricted inodes, then
/// the positions in `entries` of the first few opened ones.
///
/// @param share as the root group has it
/// @param first whether to update the shared directory itself too
/// @param entries entries of directories that the caller may list
public record UpdateShareAcls(
    long nowNanos, Caller caller, int namespace, Share share, boolean first, List<Dentry> entries)
    implements ClientCommand {
  /// Maximum number of entries per command.
  public static final int MAX_ENTRIES = 500;

  private static final int MAX_NAMED = 5;

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (!state
        .require(Namespace.key(namespace), ErrorCode.STALE)
        .roles()
        .shares()
        .contains(share)) {
      throw new RejectedException(ErrorCode.RETRY, "the share has not reached its namespace yet");
    }
    Inode root = state.requireAccessible(namespace, share.directory());
    ShareAcls acls = new ShareAcls(state, caller, nowNanos);
    Map<InodeId, ShareCoverage> directories = new TreeMap<>();
    long[] counts = new long[3];
    List<Long> opened = new ArrayList<>();
    for (int i = first ? -1 : 0; i < entries.size(); i++) {
      Optional<Inode> inode = i < 0 ? Optional.of(root) : current(state, entries.get(i));
      InodeId directory = i < 0 ? root.id() : entries.get(i).parent();
      ShareCoverage parent =
          directories.computeIfAbsent(directory, it -> ShareCoverage.of(state, namespace, it));
      if (inode.isPresent() && parent.shares().contains(share)) {
        ShareCoverage coverage = i < 0 ? parent : parent.at(inode.get());
        if (inode.get().isDirectory()) {
          directories.put(inode.get().id(), coverage);
        }
        // Sharing a directory opens it, but not the entries that were restricted within a share.
        boolean keepMask = !share.isActive() || (i >= 0 && acls.isMarked(inode.get(), coverage));
        var update =
            new ShareAcls.Update(
                coverage, List.of(share.grantee()), List.of(root.ownership().uid()), keepMask);
        ShareAcls.Result result = acls.apply(inode.get(), update);
        counts[0] += result.changed() ? 1 : 0;
        if (i >= 0 && result.opened() && ++counts[1] <= MAX_NAMED) {
          opened.add((long) i);
        }
        counts[2] += result.restricted() ? 1 : 0;
      }
    }
    return new Outcome.Done(
        Stream.concat(Arrays.stream(counts).boxed(), opened.stream()).toList(), List.of());
  }

  private static Optional<Inode> current(Overlay state, Dentry entry) {
    return state.get(entry.key()).filter(entry::equals).flatMap(it -> state.get(it.childKey()));
  }
}
