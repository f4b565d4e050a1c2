package io.skerry.fuse.ops;

import io.skerry.client.CommitAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.SpaceStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.LeasedStatus;
import io.skerry.fuse.content.OpenedFile;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.Operation.SetAttributes;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.util.Optional;
import java.util.OptionalInt;

/// Handles GETATTR, SETATTR, ACCESS and STATFS. The metadata service checks permissions.
final class AttributeOperations {
  private static final int BLOCK_BYTES = 4096;

  private static final int WRITE = 2;

  private final RequestContext surface;
  private final ContentOperations contents;

  AttributeOperations(RequestContext surface, ContentOperations contents) {
    this.surface = surface;
    this.contents = contents;
  }

  /// Falls back to the last reported attributes for a deleted directory or FIFO, which may still be
  /// open or be a working directory.
  void get(Node node, int thread, Reply reply) throws SkerryException, FuseException {
    try {
      LeasedStatus found = surface.kept(node);
      surface.allow(node, found, reply);
      reply.known(surface.attributes(node, found.status()));
      // The kernel ignores the size in a reply that races with an invalidation, and repeats GETATTR
      // at the next read. Skip the invalidation for the file's only user, whose open drops the
      // pages before it reads.
      if (surface.opened().handles(node) != 1 || !node.pages().endIsOf(thread)) {
        surface.sizeIsTold(node, reply);
      }
    } catch (SkerryException e) {
      boolean gone = e.errorCode() == ErrorCode.STALE || e.errorCode() == ErrorCode.NOT_FOUND;
      reply.known(node.told().filter(_ -> gone).orElseThrow(() -> e).unlinked());
    } catch (FuseException e) {
      reply.known(
          node.told().filter(_ -> e.errno() == Errno.ESTALE).orElseThrow(() -> e).unlinked());
    }
  }

  void set(Node node, SetAttributes wanted, Reply reply) throws SkerryException, FuseException {
    if (wanted.mode().isPresent() && node.type() == FileType.SYMBOLIC_LINK) {
      throw new FuseException(Errno.EOPNOTSUPP, "a symbolic link has no mode");
    }
    OptionalInt mode = wanted.mode().stream().map(bits -> bits & Modes.PERMISSIONS).findFirst();
    TimestampUpdate times = TimestampUpdate.of(wanted);
    Optional<OpenedFile> file = surface.opened().of(node);
    // Commit first; a later commit would overwrite the timestamps.
    CommitAttributes given = times.given(mode);
    Optional<FileStatus> seen =
        file.isPresent() ? file.get().commit(surface.files(), given) : Optional.empty();
    boolean got = seen.isPresent();
    String path = surface.pathToChange(node);
    if (wanted.size().isPresent()) {
      seen = Optional.of(cut(node, path, wanted));
    }
    if (wanted.uid().isPresent() || wanted.gid().isPresent()) {
      Optional<String> owner = number(wanted.uid());
      seen =
          Optional.of(surface.files().setOwner(path, owner, number(wanted.gid()), LinkPolicy.KEEP));
    }
    if (mode.isPresent() && !(got && seen.get().mode() == mode.getAsInt())) {
      seen = Optional.of(surface.files().setMode(path, mode.getAsInt()));
    }
    if (!times.none() && (times.now() || !got || !given.in(seen.get()))) {
      seen = Optional.of(setTimes(node, path, times));
    }
    FileStatus status = seen.isPresent() ? seen.get() : surface.status(node);
    if (status.inode() != node.inode()) {
      throw new FuseException(Errno.ESTALE);
    }
    file.ifPresent(open -> open.noticed(status));
    reply.known(surface.attributes(node, status));
  }

  private FileStatus cut(Node node, String path, SetAttributes wanted)
      throws SkerryException, FuseException {
    long size = wanted.size().orElseThrow();
    if (node.type() == FileType.DIRECTORY) {
      throw new FuseException(Errno.EISDIR);
    }
    if (node.type() != FileType.REGULAR || size < 0) {
      throw new FuseException(Errno.EINVAL);
    }
    Optional<OpenedFile> file = surface.opened().of(node);
    if (file.isEmpty()) {
      return surface.files().truncate(path, size);
    }
    if (contents.writes(wanted.handle())) {
      return contents.truncate(wanted.handle().orElseThrow(), size);
    }
    // Another handle being open for writing does not authorize this caller.
    FileStatus allowed = surface.files().access(path, WRITE);
    file.get().noticed(allowed);
    return surface.files().truncate(path, size);
  }

  private static Optional<String> number(OptionalInt id) {
    return id.isPresent() ? Optional.of(Integer.toUnsignedString(id.getAsInt())) : Optional.empty();
  }

  private FileStatus setTimes(Node node, String path, TimestampUpdate times)
      throws SkerryException {
    if (times.now() && node.type() != FileType.SYMBOLIC_LINK) {
      // touch needs only write permission and uses the cluster's clock.
      return surface.files().touch(path);
    }
    return surface.files().setTimes(path, times.atime(), times.mtime(), LinkPolicy.KEEP);
  }

  void access(Node node, Operation.Access access) throws SkerryException, FuseException {
    int wanted = access.rights() & 7;
    FileStatus found = surface.files().access(surface.path(node), wanted);
    if (found.inode() != node.inode()) {
      throw new FuseException(Errno.ESTALE);
    }
  }

  /// Reports the capacity and free space of the namespace.
  void room(Reply reply) throws SkerryException, FuseException {
    SpaceStatus space =
        surface.files().space(surface.nodes().path(surface.nodes().node(NodeTable.ROOT)));
    reply.room(
        space.contentCapacityBytes() / BLOCK_BYTES,
        space.contentFreeBytes() / BLOCK_BYTES,
        space.inodes(),
        BLOCK_BYTES);
  }
}
