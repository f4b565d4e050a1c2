package io.skerry.metadata.command.fs;

import io.skerry.metadata.model.Acl;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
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
  private final CloneTree order;
  private final Inodes inodes;
  private final Deque<Pair> rest = new ArrayDeque<>();
  private int copied;
  private long firstKey;
  private long files;
  private long directories;
  private long others;
  private long bytes;

  TreeCopy(Overlay state, CloneTree order) {
    this.state = state;
    this.order = order;
    this.inodes = new Inodes(state, order.nowNanos());
  }

  /// A source directory and its clone, which has not been populated yet.
  private record Pair(Inode original, Inode copy) {}

  Outcome copy(Inode original, PathWalk.Place place) throws RejectedException {
    Inode top = copyOne(original, place);
    while (!rest.isEmpty()) {
      Pair next = rest.remove();
      for (Dentry entry : entries(next.original())) {
        Inode child = state.get(Inode.key(entry.namespace(), entry.child())).orElseThrow();
        var _ = copyOne(child, new PathWalk.Place(next.copy(), entry.name(), Optional.empty()));
      }
      date(next.copy(), next.original());
    }
    return Outcome.done(top.id().value(), firstKey, files, directories, others, bytes);
  }

  private List<Dentry> entries(Inode directory) throws RejectedException {
    int left = MAX_COPIED - copied;
    List<Dentry> entries =
        state.scan(Dentry.of(directory.namespace(), directory.id()), Math.max(1, left + 1));
    if (entries.size() > left) {
      throw tooMuch();
    }
    return entries;
  }

  private Inode copyOne(Inode original, PathWalk.Place place) throws RejectedException {
    spend(1);
    Inode copy =
        switch (original.type()) {
          case DIRECTORY -> directory(original, place);
          case REGULAR -> file(original, place);
          case SYMBOLIC_LINK -> {
            others++;
            yield inodes.make(
                order.caller(),
                place,
                new Inodes.Birth(
                    FileType.SYMBOLIC_LINK, Mode.of(0777), original.linkTarget(), 0, 0));
          }
          case FIFO, SOCKET, CHARACTER_DEVICE, BLOCK_DEVICE -> special(original, place);
        };
    if (!original.directory()) {
      date(copy, original);
    }
    return copy;
  }

  private Inode directory(Inode original, PathWalk.Place place) throws RejectedException {
    require(original, Permissions.READ | Permissions.EXECUTE);
    directories++;
    Inode copy =
        inodes.make(order.caller(), place, Inodes.Birth.plain(FileType.DIRECTORY, mode(original)));
    rest.add(new Pair(original, copy));
    return copy;
  }

  private Inode file(Inode original, PathWalk.Place place) throws RejectedException {
    require(original, Permissions.READ);
    int namespace = original.namespace();
    long key = state.next(Counter.Kind.FILE_KEY, namespace);
    FileKeys.add(state, namespace, key, order.keys().get());
    Inode made =
        inodes.make(
            order.caller(), place, new Inodes.Birth(FileType.REGULAR, mode(original), "", key, 0));
    if (original.size() > 0) {
      spend(new FileContent(state, original, order.nowNanos()).share(made));
    }
    Inode copy = made.withContent(original.size(), order.nowNanos(), order.nowNanos());
    state.put(copy);
    firstKey = firstKey == 0 ? key : firstKey;
    files++;
    bytes += original.size();
    return copy;
  }

  private Inode special(Inode original, PathWalk.Place place) throws RejectedException {
    boolean device =
        original.type() == FileType.CHARACTER_DEVICE || original.type() == FileType.BLOCK_DEVICE;
    if (device && !order.caller().superuser()) {
      throw new RejectedException(ErrorCode.NOT_PERMITTED);
    }
    others++;
    Inodes.Birth birth =
        new Inodes.Birth(original.type(), mode(original), "", 0, original.extras().device());
    return inodes.make(order.caller(), place, birth);
  }

  private void require(Inode original, int rights) throws RejectedException {
    Permissions.require(state, order.caller(), original, rights);
  }

  /// Returns the clone's mode. ACLs are not cloned, so group bits that represent an ACL mask are
  /// reduced to the owning group's permissions.
  private Mode mode(Inode original) {
    int group =
        Acls.entries(state, original.namespace(), original.extras().acl()).stream()
            .filter(entry -> entry.tag() == Acl.Tag.OWNING_GROUP)
            .mapToInt(Acl.Entry::rights)
            .findFirst()
            .orElse(7);
    // The caller owns the clone, so another user's program must not become setuid or setgid to the
    // caller.
    int setId = original.type() == FileType.REGULAR ? 06000 : 0;
    return new Mode(original.ownership().mode() & (~070 | group << 3) & ~setId, order.umask());
  }

  private void date(Inode copy, Inode original) {
    if (order.keepTimes()) {
      Inode now = state.get(copy.key()).orElseThrow();
      state.put(
          now.withTimes(
              new Inode.Times(
                  now.times().atimeNanos(), original.times().mtimeNanos(), order.nowNanos())));
    }
  }

  private void spend(int rows) throws RejectedException {
    copied += rows;
    if (copied > MAX_COPIED) {
      throw tooMuch();
    }
  }

  private static RejectedException tooMuch() {
    return new RejectedException(
        ErrorCode.FILE_TOO_LARGE,
        "Cannot clone more than "
            + MAX_COPIED
            + " files, directories and extents at once; clone the entries separately");
  }
}
