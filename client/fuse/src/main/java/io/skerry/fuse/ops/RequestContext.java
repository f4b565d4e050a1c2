package io.skerry.fuse.ops;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.client.spi.LeasedStatus;
import io.skerry.client.spi.PinnedPath;
import io.skerry.fuse.content.FileAccess;
import io.skerry.fuse.content.OpenedFile;
import io.skerry.fuse.content.OpenedFiles;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.NodeAttributes;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.tree.CachedLookup;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Per-request state shared by the operation handlers, with helpers that resolve nodes to paths and
/// attributes.
///
/// @param files the caller's file system view
/// @param mountIdentity whether the caller runs as the connection's own identity
/// @param generation the invalidation generation when the request arrived
record RequestContext(
    FileSystem files, boolean own, NodeTable nodes, OpenedFiles opened, long moment) {
  /// Maximum kernel attribute timeout. Must be less than half a delegation lease, after which the
  /// client library reports entries it has evicted to the metadata service.
  private static final long MAX_KEPT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /// Returns the client library path of a node. If the caller has it open, this is an inode path
  /// that survives rename and unlink.
  String path(Node node) throws FuseException {
    Optional<String> number = opened.of(node).flatMap(file -> file.byNumber(files));
    return number.isPresent() ? number.get() : nodes.path(node);
  }

  /// Like {@link #path}, but pinned to the inode, so that a modification cannot affect another file
  /// that has taken the name since the lookup.
  String pathToChange(Node node) throws SkerryException, FuseException {
    Optional<String> number = opened.of(node).flatMap(file -> file.byNumber(files));
    if (number.isPresent()) {
      return number.get();
    }
    String path = nodes.path(node);
    if (node.type() == FileType.DIRECTORY) {
      return path;
    }
    return PinnedPath.of(path, node.inode());
  }

  /// Returns the current status of a node.
  ///
  /// @throws FuseException ESTALE if its name now refers to another file
  FileStatus status(Node node) throws SkerryException, FuseException {
    return kept(node).status();
  }

  /// Returns the current status and how long it may be cached.
  ///
  /// @throws FuseException ESTALE if the node's name now refers to another file
  LeasedStatus kept(Node node) throws SkerryException, FuseException {
    Optional<OpenedFile> file = opened.of(node);
    Optional<LeasedStatus> known =
        file.isPresent() ? Optional.empty() : nodes.known(node, files, moment);
    if (known.isEmpty()) {
      known = remembered(node).map(CachedFiles.Remembered::kept);
    }
    if (known.isEmpty()) {
      return asked(node, file);
    }
    LeasedStatus found = known.get();
    file.ifPresent(open -> open.noticed(found.status()));
    return found;
  }

  /// Returns the metadata cache entry that a listing or lookup stored under the node's name. The
  /// inode paths used for directories and open files would miss it.
  Optional<CachedFiles.Remembered> remembered(Node node) throws SkerryException {
    Optional<String> path = nodes.byName(node);
    return path.isEmpty()
        ? Optional.empty()
        : CachedFiles.of(files)
            .stat(path.get())
            .filter(it -> it.kept().status().inode() == node.inode());
  }

  private LeasedStatus asked(Node node, Optional<OpenedFile> file)
      throws SkerryException, FuseException {
    Optional<String> his = file.flatMap(open -> open.byNumber(files));
    // Descriptors can be inherited or passed, so the caller may not have opened the file itself.
    Optional<FileAccess> way =
        his.map(path -> new FileAccess(files, path)).or(() -> file.flatMap(OpenedFile::newest));
    if (way.isPresent()) {
      try {
        FileAccess open = way.get();
        LeasedStatus found =
            his.isPresent()
                ? CachedFiles.of(files).statKept(open.path())
                : new LeasedStatus(open.files().stat(open.path()), System.nanoTime());
        file.get().noticed(found.status());
        return found;
      } catch (SkerryException e) {
        if (e.errorCode() == ErrorCode.STALE) {
          return new LeasedStatus(file.get().last(), System.nanoTime());
        }
        if (e.errorCode() != ErrorCode.PERMISSION_DENIED
            && e.errorCode() != ErrorCode.CAPABILITY_REFUSED) {
          throw e;
        }
        // The handle has expired; fall back to the name.
      }
    }
    LeasedStatus found = CachedFiles.of(files).statKept(nodes.path(node));
    if (found.status().inode() != node.inode()) {
      throw new FuseException(Errno.ESTALE);
    }
    file.ifPresent(open -> open.noticed(found.status()));
    return found;
  }

  /// Lets the kernel cache the attributes encoded next while their delegation lasts. Excludes files
  /// open for writing, and replies to impersonated users: the kernel would serve those to any user
  /// that reaches the inode without a lookup.
  void allow(Node node, LeasedStatus found, Reply reply) {
    if (!own || opened.of(node).filter(OpenedFile::written).isPresent()) {
      return;
    }
    long now = System.nanoTime();
    long until = now + Math.min(found.untilNanos() - now, MAX_KEPT_NANOS);
    if (until - now > 0) {
      node.keptUntil(until);
      reply.keepAttributes(node.id(), until);
    }
  }

  /// Returns the attributes to report, including the effect of uncommitted writes.
  NodeAttributes attributes(Node node, FileStatus status) {
    Optional<OpenedFile> file = opened.of(node);
    Optional<Instant> written = file.flatMap(OpenedFile::changed);
    NodeAttributes told =
        new NodeAttributes(
            status.inode(),
            file.map(open -> open.size(status.size())).orElse(status.size()),
            file.map(open -> open.storedBytes(status)).orElse(status.storedBytes()),
            Modes.bits(status.type()) | status.mode(),
            file.filter(OpenedFile::gone).isPresent() ? 0 : status.links(),
            status.uid(),
            status.gid(),
            Modes.toKernel(status.device()),
            status.atime(),
            written.filter(status.mtime()::isBefore).orElse(status.mtime()),
            written.filter(status.ctime()::isBefore).orElse(status.ctime()));
    node.told(told);
    return told;
  }

  /// Records a lookup result and increments the lookup count. The caller must send the node to the
  /// kernel.
  Node found(Node parent, String name, LeasedStatus found) {
    Node node = nodes.lookedUp(parent, name, found.status());
    opened.of(node).ifPresent(file -> file.noticed(found.status()));
    nodes.remember(node, new CachedLookup(parent.id(), name, files, moment, found));
    return node;
  }

  /// Writes the reply to a lookup.
  Node entry(Node parent, String name, LeasedStatus found, Reply reply) {
    Node node = found(parent, name, found);
    allow(node, found, reply);
    reply.entry(node.id(), attributes(node, found.status()));
    sizeIsTold(node, reply);
    return node;
  }

  /// Schedules invalidation of a stale end-of-file page before a LOOKUP or GETATTR reply reports
  /// the size. Not for modifying requests, which hold kernel locks that the invalidation would wait
  /// for.
  void sizeIsTold(Node node, Reply reply) {
    if (opened.of(node).isPresent() && node.pages().endIsOld()) {
      reply.dropFirst(node.id(), node.pages()::dropEnd);
    }
  }

  /// Writes an entry reply from a status that no delegation covers.
  Node entry(Node parent, String name, FileStatus status, Reply reply) {
    Node node = nodes.lookedUp(parent, name, status);
    opened.of(node).ifPresent(file -> file.noticed(status));
    reply.entry(node.id(), attributes(node, status));
    return node;
  }
}
