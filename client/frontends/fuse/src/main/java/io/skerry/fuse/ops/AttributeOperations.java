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

  private final RequestContext context;
  private final ContentOperations contents;

  AttributeOperations(RequestContext context, ContentOperations contents) {
    this.context = context;
    this.contents = contents;
  }

  /// Falls back to the last reported attributes for a deleted directory or FIFO, which may still be
  /// open or be a working directory.
  void get(Node node, int thread, Reply reply) throws SkerryException, FuseException {
    try {
      LeasedStatus found = context.leasedStatus(node);
      context.allowAttributeCaching(node, found, reply);
      reply.attributesWithTimeout(context.attributes(node, found.status()));
      // The kernel ignores the size in a reply that races with an invalidation, and repeats GETATTR
      // at the next read. Skip the invalidation for the file's only user, whose open drops the
      // pages before it reads.
      if (context.openFiles().handleCount(node) != 1 || !node.pages().isEofThread(thread)) {
        context.invalidateStaleEof(node, reply);
      }
    } catch (SkerryException e) {
      boolean deleted = e.errorCode() == ErrorCode.STALE || e.errorCode() == ErrorCode.NOT_FOUND;
      reply.attributesWithTimeout(
          node.reportedAttributes().filter(_ -> deleted).orElseThrow(() -> e).unlinked());
    } catch (FuseException e) {
      reply.attributesWithTimeout(
          node.reportedAttributes()
              .filter(_ -> e.errno() == Errno.ESTALE)
              .orElseThrow(() -> e)
              .unlinked());
    }
  }

  void set(Node node, SetAttributes requested, Reply reply) throws SkerryException, FuseException {
    if (requested.mode().isPresent() && node.type() == FileType.SYMBOLIC_LINK) {
      throw new FuseException(Errno.EOPNOTSUPP, "a symbolic link has no mode");
    }
    OptionalInt mode = requested.mode().stream().map(bits -> bits & Modes.PERMISSIONS).findFirst();
    TimestampUpdate times = TimestampUpdate.of(requested);
    Optional<OpenedFile> file = context.openFiles().find(node);
    // Commit first; a later commit would overwrite the timestamps.
    CommitAttributes commitAttributes = times.toCommitAttributes(mode);
    Optional<FileStatus> latest =
        file.isPresent() ? file.get().commit(context.files(), commitAttributes) : Optional.empty();
    boolean appliedByCommit = latest.isPresent();
    String path = context.pathForUpdate(node);
    if (requested.size().isPresent()) {
      latest = Optional.of(truncate(node, path, requested));
    }
    if (requested.uid().isPresent() || requested.gid().isPresent()) {
      latest = Optional.of(setOwner(node, path, requested));
    }
    if (mode.isPresent() && !(appliedByCommit && latest.get().mode() == mode.getAsInt())) {
      latest = Optional.of(context.files().setMode(path, mode.getAsInt()));
    }
    if (!times.isEmpty()
        && (times.now() || !appliedByCommit || !commitAttributes.matches(latest.get()))) {
      latest = Optional.of(setTimes(node, path, times));
    }

    FileStatus status = latest.isPresent() ? latest.get() : context.status(node);
    node.requireSameInode(status);
    file.ifPresent(open -> open.updateStatus(status));
    reply.attributesWithTimeout(context.attributes(node, status));
  }

  private FileStatus truncate(Node node, String path, SetAttributes requested)
      throws SkerryException, FuseException {
    long size = requested.size().orElseThrow();
    if (node.type() == FileType.DIRECTORY) {
      throw new FuseException(Errno.EISDIR);
    }
    if (node.type() != FileType.REGULAR || size < 0) {
      throw new FuseException(Errno.EINVAL);
    }
    Optional<OpenedFile> file = context.openFiles().find(node);
    if (file.isEmpty()) {
      return context.files().truncate(path, size);
    }
    if (contents.writes(requested.handle())) {
      return contents.truncate(requested.handle().orElseThrow(), size);
    }
    // Another handle being open for writing does not authorize this caller.
    FileStatus status = context.files().access(path, WRITE);
    file.get().updateStatus(status);
    return context.files().truncate(path, size);
  }

  /// Overlayfs copies a file into an unnamed one, sets its mode and then its owner, and expects the
  /// setuid and setgid bits to remain. The kernel sends the same request as for `chown`.
  private FileStatus setOwner(Node node, String path, SetAttributes requested)
      throws SkerryException, FuseException {
    boolean copyUp = node.isUnnamed() && requested.uid().isPresent() && requested.gid().isPresent();
    OptionalInt mode = copyUp ? OptionalInt.of(context.status(node).mode()) : OptionalInt.empty();
    FileStatus status =
        context
            .files()
            .setOwner(
                path, formatId(requested.uid()), formatId(requested.gid()), LinkPolicy.NO_FOLLOW);
    return mode.orElse(status.mode()) == status.mode()
        ? status
        : context.files().setMode(path, mode.getAsInt());
  }

  private static Optional<String> formatId(OptionalInt id) {
    return id.isPresent() ? Optional.of(Integer.toUnsignedString(id.getAsInt())) : Optional.empty();
  }

  private FileStatus setTimes(Node node, String path, TimestampUpdate times)
      throws SkerryException {
    if (times.now() && node.type() != FileType.SYMBOLIC_LINK) {
      // touch needs only write permission and uses the cluster's clock.
      return context.files().touch(path);
    }
    return context.files().setTimes(path, times.atime(), times.mtime(), LinkPolicy.NO_FOLLOW);
  }

  void access(Node node, Operation.Access access) throws SkerryException, FuseException {
    int requested = access.mask() & 7;
    FileStatus found = context.files().access(context.path(node), requested);
    node.requireSameInode(found);
  }

  /// Reports the capacity and free space of the namespace.
  void statfs(Reply reply) throws SkerryException, FuseException {
    SpaceStatus space =
        context.files().space(context.nodes().path(context.nodes().node(NodeTable.ROOT)));
    reply.statfs(
        space.contentCapacityBytes() / BLOCK_BYTES,
        space.contentFreeBytes() / BLOCK_BYTES,
        space.inodes() + space.freeInodes(),
        space.freeInodes(),
        BLOCK_BYTES);
  }
}
