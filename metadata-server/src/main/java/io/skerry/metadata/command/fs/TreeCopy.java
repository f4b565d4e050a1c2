package io.skerry.metadata.command.fs;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.Denials;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.rules.share.Restrictions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// The breadth-first traversal that implements {@link CloneTree}.
final class TreeCopy {
  /// Maximum number of inodes and extents per command, because cloning blocks the commit loop.
  static final int MAX_COPIED = 2_000;

  private final Overlay state;
  private final StateReader source;
  private final HistoryPermissions access;
  private final CloneTree command;
  private final Inodes inodes;
  private final Deque<Pair> pending = new ArrayDeque<>();
  private int copied;
  private long firstKey;
  private long files;
  private long directories;
  private long others;
  private long bytes;

  TreeCopy(Overlay state, CloneTree command) {
    this.state = state;
    this.source = HistoryView.of(state);
    this.access = new HistoryPermissions(state, command.caller());
    this.command = command;
    this.inodes = new Inodes(state, command.nowNanos());
  }

  /// A source directory and its clone, which has not been populated yet.
  private record Pair(Inode original, Inode copy) {}

  Outcome copy(Inode original, PathWalk.Slot slot) throws RejectedException {
    Inode created = copyOne(original, slot);
    Inode top = state.require(Inode.key(created.namespace(), created.id()), ErrorCode.STALE);
    top = Restrictions.ofCopy(state, original, top).applyTo(state, command.caller(), top);
    state.put(top);
    while (!pending.isEmpty()) {
      Pair next = pending.remove();
      for (Dentry entry : entries(next.original())) {
        Inode child = source.get(entry.childKey()).orElseThrow();
        var _ = copyOne(child, new PathWalk.Slot(next.copy(), entry.name(), Optional.empty()));
      }
      copyTimes(next.copy(), next.original());
    }
    return Outcome.done(top.id().value(), firstKey, files, directories, others, bytes);
  }

  private List<Dentry> entries(Inode directory) throws RejectedException {
    int left = MAX_COPIED - copied;
    List<Dentry> entries =
        source.scan(Dentry.of(directory.namespace(), directory.id()), Math.max(1, left + 1));
    if (entries.size() > left) {
      throw limitExceeded();
    }
    return entries;
  }

  private Inode copyOne(Inode original, PathWalk.Slot slot) throws RejectedException {
    spend(1);
    Inode copy =
        switch (original.type()) {
          case DIRECTORY -> copyDirectory(original, slot);
          case REGULAR -> copyFile(original, slot);
          case SYMBOLIC_LINK -> {
            others++;
            yield inodes.createUnchecked(
                command.caller(),
                slot,
                new Inodes.Spec(
                    FileType.SYMBOLIC_LINK, Mode.of(0777), original.linkTarget(), 0, 0));
          }
          case FIFO, SOCKET, CHARACTER_DEVICE, BLOCK_DEVICE -> copySpecial(original, slot);
        };
    if (command.exact() && !isExact(copy, original)) {
      throw new RejectedException(
          ErrorCode.NOT_SUPPORTED,
          "A tree clone would not preserve all attributes; clone the entries separately");
    }
    if (original.extras().acl() != 0) {
      copy = Restrictions.of(state, original).applyTo(state, command.caller(), copy);
      state.put(copy);
    }
    if (!original.isDirectory()) {
      copyTimes(copy, original);
    }
    return copy;
  }

  private boolean isExact(Inode copy, Inode original) {
    return (original.isDirectory() || original.links() == 1)
        && original.extras().attributeBytes() == 0
        && original.extras().acl() == copy.extras().acl()
        && original.extras().defaultAcl() == copy.extras().defaultAcl()
        && (original.ownership().mode() & ~command.umask())
            == (copy.ownership().mode() & ~command.umask());
  }

  private Inode copyDirectory(Inode original, PathWalk.Slot slot) throws RejectedException {
    require(original, Permissions.READ | Permissions.EXECUTE);
    directories++;
    Inode copy =
        inodes.createUnchecked(
            command.caller(), slot, Inodes.Spec.plain(FileType.DIRECTORY, mode(original)));
    pending.add(new Pair(original, copy));
    return copy;
  }

  private Inode copyFile(Inode original, PathWalk.Slot slot) throws RejectedException {
    require(original, Permissions.READ);
    int namespace = original.namespace();
    long key = FileKeys.add(state, namespace, command.keys().get());
    Inode created =
        inodes.createUnchecked(
            command.caller(), slot, new Inodes.Spec(FileType.REGULAR, mode(original), "", key, 0));
    if (original.size() > 0) {
      spend(new FileContent(state, original, command.nowNanos()).cloneInto(created));
    }
    Inode copy =
        created.withContent(
            state.versionFloor(created), original.size(), command.nowNanos(), command.nowNanos());
    state.put(copy);
    firstKey = firstKey == 0 ? key : firstKey;
    files++;
    bytes += original.size();
    return copy;
  }

  private Inode copySpecial(Inode original, PathWalk.Slot slot) throws RejectedException {
    if (MakeNode.needsSuperuser(original.type(), original.extras().device())
        && !command.caller().superuser()) {
      throw new RejectedException(ErrorCode.NOT_PERMITTED);
    }
    others++;
    Inodes.Spec spec =
        new Inodes.Spec(original.type(), mode(original), "", 0, original.extras().device());
    return inodes.createUnchecked(command.caller(), slot, spec);
  }

  private void require(Inode original, int permissions) throws RejectedException {
    if (!access.isAllowed(original, permissions)) {
      throw Denials.of(state, command.caller(), original, permissions);
    }
  }

  /// Returns the clone's mode. Of an ACL only the exclusions are cloned, so the mode grants nobody
  /// more than the ACL does.
  private Mode mode(Inode original) {
    int mask = original.ownership().mode() >> 3 & 7;
    int group = 7;
    int other = 7;
    for (Acl.Entry entry : Acls.entries(state, original.namespace(), original.extras().acl())) {
      group &= entry.tag() == Acl.Tag.GROUP ? 7 : entry.permissions();
      other &= entry.tag().isNamed() ? entry.permissions() & mask : 7;
    }
    // The caller owns the clone, so another user's program must not become setuid or setgid to the
    // caller.
    int setId = original.type() == FileType.REGULAR ? 06000 : 0;
    int bits = original.ownership().mode() & (~077 | group << 3 | other) & ~setId;
    // What is owner-only without being private does not become private.
    return (bits & 077) == 0 && !Privacy.isPrivate(state, original)
        ? new Mode(bits | 040, command.umask() | 040)
        : new Mode(bits, command.umask());
  }

  private void copyTimes(Inode copy, Inode original) {
    if (command.exact()) {
      Inode current = state.get(copy.key()).orElseThrow();
      state.put(
          current.withTimes(
              new Inode.Times(
                  original.times().atimeNanos(),
                  original.times().mtimeNanos(),
                  command.nowNanos())));
    }
  }

  private void spend(int rows) throws RejectedException {
    copied += rows;
    if (copied > MAX_COPIED) {
      throw limitExceeded();
    }
  }

  private static RejectedException limitExceeded() {
    return new RejectedException(
        ErrorCode.FILE_TOO_LARGE,
        "Cannot clone more than "
            + MAX_COPIED
            + " files, directories and extents at once; clone the entries separately");
  }
}
