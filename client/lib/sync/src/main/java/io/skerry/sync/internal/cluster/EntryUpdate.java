package io.skerry.sync.internal.cluster;

import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.StagedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.plan.SharingMerge;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Executes an operation on an existing entry.
record EntryUpdate(ClusterTree tree, String path, Entry expected) {
  static final int OWNER = 0700;

  /// Returns the resulting entry.
  Entry apply(Operation.Action action) throws IOException {
    if (action instanceof Operation.Write write) {
      try (var sink = new ClusterSink(tree, path, expected, write.attributes(), "")) {
        sink.write(write.content().array(), 0, write.content().remaining());
        return sink.publish();
      }
    }
    Optional<FileStatus> known = tree.seen().take(path, expected);
    try {
      return apply(
          action,
          known.isPresent() ? known.get() : tree.require(path, expected),
          /* repeated= */ false);
    } catch (SkerryException e) {
      if (!tree.isExact() || e.errorCode() != ErrorCode.VERSION_CONFLICT) {
        throw e;
      }
      // The ctime also changes for reasons that leave the entry as expected.
      return apply(action, tree.require(path, expected), /* repeated= */ true);
    }
  }

  private Entry apply(Operation.Action action, FileStatus status, boolean repeated)
      throws IOException {
    String target = tree.ifUnchanged(status);
    if (action instanceof Operation.SetAttributes set) {
      if (tree.isExact()) {
        // Insisting on its ctime would starve a directory whose entries change all the time.
        return setExact(
            status,
            repeated ? target : tree.confine(tree.files().ifUnchanged(status)),
            set.attributes());
      }
      return status.isSymbolicLink()
          ? ClusterTree.entry(status)
          : setAttributes(status, set.attributes());
    } else if (action instanceof Operation.Link link) {
      return replaceWithLink(target, link);
    } else if (action instanceof Operation.Move move) {
      tree.files().rename(target, tree.resolveNew(move.to()), /* replace= */ false);
    } else if (action instanceof Operation.Duplicate duplicate) {
      duplicate(status, tree.resolveNew(duplicate.to()));
    } else if (action instanceof Operation.MakeDirectory) {
      throw new StaleEntryException(path);
    } else if (status.isDirectory()) {
      tree.files().removeDirectory(target);
    } else {
      tree.files().delete(target);
    }
    return Entry.ABSENT;
  }

  private Entry replaceWithLink(String target, Operation.Link link) throws SkerryException {
    CreateOutcome outcome =
        tree.files().createAll(List.of(tree.newLink(target, link).replacing())).get(0);
    if (outcome instanceof CreateOutcome.Created created) {
      return tree.createdLink(created.status(), link);
    }
    throw ((CreateOutcome.Failed) outcome).failure();
  }

  private Entry setExact(FileStatus status, String target, Attributes wanted)
      throws SkerryException {
    if (tree.isSharedInode(status)) {
      if (status.isSymbolicLink()) {
        return replaceWithLink(target, new Operation.Link(expected.detail(), wanted));
      }
      try (StagedFile copy = tree.files().stage(target, "", /* resume= */ false)) {
        appendAll(copy, status);
        return tree.created(
            copy.publish(tree.forFile(wanted), /* replace= */ true), status.size(), wanted);
      }
    }
    EntryAttributes exact = status.isRegular() ? tree.forFile(wanted) : tree.forEntry(wanted);
    setAll(target, exact);
    return ClusterTree.entry(status).withAttributes(wanted);
  }

  private void appendAll(StagedFile copy, FileStatus source) throws SkerryException {
    if (source.size() > 0) {
      copy.append(tree.ifUnchanged(source), source.version(), 0, source.size());
    }
  }

  private FileStatus setMode(FileStatus status, int mode) throws IOException {
    int all = (status.mode() & ~ClusterTree.PERMISSIONS) | mode;
    if ((mode & Attributes.FROM_UMASK) == 0) {
      return tree.files().setMode(tree.ifUnchanged(status), ClusterTree.stored(all));
    }
    if (status.hasAcl()) {
      return status; // Exact attributes would remove it.
    }
    setAll(tree.ifUnchanged(status), ClusterTree.fromUmask(all));
    FileStatus now = tree.files().stat(tree.confine(PinnedPath.of(status)));
    if (!ClusterTree.isSameMode(ClusterTree.mode(now), mode)) {
      throw new StaleEntryException(path);
    }
    return now;
  }

  private void setAll(String target, EntryAttributes attributes) throws SkerryException {
    Optional<SkerryException> failure =
        tree.files().attributes().setAll(List.of(Map.entry(target, attributes))).get(0);
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  /// Only the owner can change attributes. For other users, only a restriction of access is an
  /// error.
  private Entry setAttributes(FileStatus status, Attributes wanted) throws IOException {
    int mode = wanted.mode() | (status.isDirectory() ? OWNER : 0);
    Attributes stored = expected.attributes();
    FileStatus current = status;
    try {
      if (!ClusterTree.isSameMode(mode, stored.mode())) {
        current = setMode(status, mode);
        stored = stored.withMode(ClusterTree.mode(current));
      }
      if (status.isRegular()
          && wanted.mtime() != stored.mtime()
          && current.version() == status.version()) {
        tree.files()
            .setTimes(tree.ifUnchanged(current), Optional.empty(), ClusterTree.mtime(wanted));
        stored = stored.withMtime(wanted.mtime());
      }
    } catch (SkerryException e) {
      boolean overtaken =
          e.errorCode() == ErrorCode.VERSION_CONFLICT && !stored.equals(expected.attributes());
      boolean refused =
          e.errorCode() == ErrorCode.NOT_PERMITTED
              || (e.errorCode() == ErrorCode.PERMISSION_DENIED
                  && status.uid() != tree.user().uid());
      if (!refused && !overtaken) {
        throw e;
      }
      if (tree.needsOwner(path, stored.mode(), mode, status.isDirectory() ? 077 : 066)) {
        throw ClusterErrors.notOwner(status, e);
      }
    }
    return ClusterTree.entry(status).withAttributes(stored);
  }

  private void duplicate(FileStatus status, String to) throws IOException {
    Attributes same = SharingMerge.forCopy(expected.attributes());
    if (!tree.isExact()) {
      Attributes all = tree.permissions(path);
      same =
          all.withMode(all.mode() & (ClusterTree.PERMISSIONS | Attributes.FROM_UMASK))
              .withMtime(same.mtime());
    }
    try (StagedFile copy = tree.files().stage(to, "", /* resume= */ false)) {
      appendAll(copy, status);
      copy.publish(tree.forFile(same), /* replace= */ false);
    }
  }
}
