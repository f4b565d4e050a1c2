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
    FileSystem files,
    boolean mountIdentity,
    NodeTable nodes,
    OpenedFiles openFiles,
    long generation) {
  /// Maximum kernel attribute timeout. Must be less than half a delegation lease, after which the
  /// client library reports entries it has evicted to the metadata service.
  private static final long MAX_ATTRIBUTE_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /// Returns the client library path of a node. If the caller has it open, this is an inode path
  /// that survives rename and unlink.
  String path(Node node) throws FuseException {
    Optional<String> inodePath = openFiles.find(node).flatMap(file -> file.inodePath(files));
    return inodePath.isPresent() ? inodePath.get() : nodes.path(node);
  }

  /// Like {@link #path}, but pinned to the inode, so that a modification cannot affect another file
  /// that has taken the name since the lookup.
  String pathForUpdate(Node node) throws SkerryException, FuseException {
    Optional<String> inodePath = openFiles.find(node).flatMap(file -> file.inodePath(files));
    if (inodePath.isPresent()) {
      return inodePath.get();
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
    return leasedStatus(node).status();
  }

  /// Returns the current status and how long it may be cached.
  ///
  /// @throws FuseException ESTALE if the node's name now refers to another file
  LeasedStatus leasedStatus(Node node) throws SkerryException, FuseException {
    Optional<OpenedFile> file = openFiles.find(node);
    Optional<LeasedStatus> cached =
        file.isPresent() ? Optional.empty() : nodes.cachedStatus(node, files, generation);
    if (cached.isEmpty()) {
      cached = cachedEntry(node).map(CachedFiles.CachedStatus::leased);
    }
    if (cached.isEmpty()) {
      return fetchStatus(node, file);
    }
    LeasedStatus leased = cached.get();
    file.ifPresent(open -> open.updateStatus(leased.status()));
    return leased;
  }

  /// Returns the metadata cache entry that a listing or lookup stored under the node's name. The
  /// inode paths used for directories and open files would miss it.
  Optional<CachedFiles.CachedStatus> cachedEntry(Node node) throws SkerryException {
    Optional<String> path = nodes.pathByName(node);
    return path.isEmpty()
        ? Optional.empty()
        : CachedFiles.of(files)
            .cachedStatus(path.get())
            .filter(it -> it.leased().status().inode() == node.inode());
  }

  private LeasedStatus fetchStatus(Node node, Optional<OpenedFile> file)
      throws SkerryException, FuseException {
    Optional<String> callerPath = file.flatMap(open -> open.inodePath(files));
    // Descriptors can be inherited or passed, so the caller may not have opened the file itself.
    Optional<FileAccess> access =
        callerPath
            .map(path -> new FileAccess(files, path))
            .or(() -> file.flatMap(OpenedFile::latestAccess));
    if (access.isPresent()) {
      try {
        FileAccess open = access.get();
        LeasedStatus leased =
            callerPath.isPresent()
                ? CachedFiles.of(files).statWithLease(open.path())
                : new LeasedStatus(open.files().stat(open.path()), System.nanoTime());
        file.get().updateStatus(leased.status());
        return leased;
      } catch (SkerryException e) {
        if (e.errorCode() == ErrorCode.STALE) {
          return new LeasedStatus(file.get().markDeleted(), System.nanoTime());
        }
        if (e.errorCode() != ErrorCode.PERMISSION_DENIED
            && e.errorCode() != ErrorCode.CAPABILITY_REFUSED) {
          throw e;
        }
        // The handle has expired; fall back to the name.
      }
    }
    LeasedStatus leased = CachedFiles.of(files).statWithLease(nodes.path(node));
    node.requireSameInode(leased.status());
    file.ifPresent(open -> open.updateStatus(leased.status()));
    return leased;
  }

  /// Lets the kernel cache the attributes encoded next while their delegation lasts. Excludes files
  /// open for writing, and replies to impersonated users: the kernel would serve those to any user
  /// that reaches the inode without a lookup.
  void allowAttributeCaching(Node node, LeasedStatus leased, Reply reply) {
    if (!mountIdentity || openFiles.find(node).filter(OpenedFile::isOpenForWrite).isPresent()) {
      return;
    }
    long now = System.nanoTime();
    long until = now + Math.min(leased.untilNanos() - now, MAX_ATTRIBUTE_TIMEOUT_NANOS);
    if (until - now > 0) {
      node.grantCaching(until);
      reply.cacheAttributes(node.id(), until);
    }
  }

  /// Returns the attributes to report, including the effect of uncommitted writes.
  NodeAttributes attributes(Node node, FileStatus status) {
    Optional<OpenedFile> file = openFiles.find(node);
    Optional<Instant> lastWrite = file.flatMap(OpenedFile::lastUncommittedWrite);
    NodeAttributes reported =
        new NodeAttributes(
            status.inode(),
            file.map(open -> open.size(status.size())).orElse(status.size()),
            file.map(open -> open.storedBytes(status)).orElse(status.storedBytes()),
            status.type().modeBits() | status.mode(),
            file.filter(OpenedFile::isDeleted).isPresent() ? 0 : status.links(),
            status.uid(),
            status.gid(),
            Modes.encodeDevice(status.device()),
            status.atime(),
            lastWrite.filter(status.mtime()::isBefore).orElse(status.mtime()),
            lastWrite.filter(status.ctime()::isBefore).orElse(status.ctime()));
    node.reportedAttributes(reported);
    return reported;
  }

  /// Records a lookup result and increments the lookup count. The caller must send the node to the
  /// kernel.
  Node registerLookup(Node parent, String name, LeasedStatus leased) {
    Node node = nodes.recordLookup(parent, name, leased.status());
    openFiles.find(node).ifPresent(file -> file.updateStatus(leased.status()));
    nodes.cacheLookup(node, new CachedLookup(parent.id(), name, files, generation, leased));
    return node;
  }

  /// Writes the reply to a lookup.
  Node replyEntry(Node parent, String name, LeasedStatus leased, Reply reply) {
    Node node = registerLookup(parent, name, leased);
    allowAttributeCaching(node, leased, reply);
    reply.entry(node.id(), attributes(node, leased.status()));
    invalidateStaleEof(node, reply);
    return node;
  }

  /// Schedules invalidation of a stale end-of-file page before a LOOKUP or GETATTR reply reports
  /// the size. Not for modifying requests, which hold kernel locks that the invalidation would wait
  /// for.
  void invalidateStaleEof(Node node, Reply reply) {
    if (openFiles.find(node).isPresent() && node.pages().hasStaleEof()) {
      reply.invalidatePagesFirst(node.id(), node.pages()::invalidateEof);
    }
  }

  /// Writes an entry reply from a status that no delegation covers.
  Node replyEntry(Node parent, String name, FileStatus status, Reply reply) {
    Node node = nodes.recordLookup(parent, name, status);
    openFiles.find(node).ifPresent(file -> file.updateStatus(status));
    reply.entry(node.id(), attributes(node, status));
    return node;
  }
}
