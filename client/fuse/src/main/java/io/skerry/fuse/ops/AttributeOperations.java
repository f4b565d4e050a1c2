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

/// Attributes of nodes and of the whole file system. Rights are judged by the service.
final class AttributeOperations {
  private static final int BLOCK_BYTES = 4096;

  private static final int WRITE = 2;

  private final RequestContext surface;
  private final ContentOperations contents;

  AttributeOperations(RequestContext surface, ContentOperations contents) {
    this.surface = surface;
    this.contents = contents;
  }

  /// A directory or fifo that has lost its name may be open, or somebody's working directory.
  void get(Node node, int thread, Reply reply) throws SkerryException, FuseException {
    try {
      LeasedStatus found = surface.kept(node);
      surface.allow(node, found, reply);
      reply.known(surface.attributes(node, found.status()));
      // The kernel takes no size from an answer that a drop has overtaken, and asks again at the
      // next read. Who is alone with the file is spared that: he drops its pages before he reads.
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
    // What is committed later would bring times of its own.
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
    // That somebody has it open for writing is no right of this caller's.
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
      // Allowed to whoever may write, and by the cluster's clock.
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

  /// Room for the content of this namespace's files.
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
