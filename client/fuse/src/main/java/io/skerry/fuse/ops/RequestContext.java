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

/// What all operations need: the files as the caller may use them, the nodes that the kernel knows,
/// and how a file looks to the kernel while it is open here.
///
/// @param moment how often something had been taken back when the request came
/// @param own whether the caller is the user whose identity connects
record RequestContext(
    FileSystem files, boolean own, NodeTable nodes, OpenedFiles opened, long moment) {
  /// Less than the half of a lease for which the library uses its memory: what it forgets by itself
  /// is told to the service after that.
  private static final long MAX_KEPT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /// The way to a node: by number while the caller has it open, whatever becomes of its names.
  String path(Node node) throws FuseException {
    Optional<String> number = opened.of(node).flatMap(file -> file.byNumber(files));
    return number.isPresent() ? number.get() : nodes.path(node);
  }

  /// The same for a change, which must not hit another file that has taken the name since the
  /// kernel looked.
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

  /// A file as the service knows it now.
  ///
  /// @throws FuseException ESTALE if another one has taken its name
  FileStatus status(Node node) throws SkerryException, FuseException {
    return kept(node).status();
  }

  /// The same with how long it holds.
  ///
  /// @throws FuseException ESTALE if another one has taken its name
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

  /// What the library has under a node's name, from a listing or a lookup. It would not find that
  /// by a number, as directories and open files are named.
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
    // Descriptors are inherited and handed on: who has one need not have opened the file.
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
        // The service has not heard of us for long: the name counts.
      }
    }
    LeasedStatus found = CachedFiles.of(files).statKept(nodes.path(node));
    if (found.status().inode() != node.inode()) {
      throw new FuseException(Errno.ESTALE);
    }
    file.ifPresent(open -> open.noticed(found.status()));
    return found;
  }

  /// Lets the kernel answer with the attributes that are written next, as long as nobody can change
  /// them unasked; not while they are changed here. Nor what others were told: the kernel would
  /// show it to all who need no lookup for it.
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

  /// How it looks here, with what was written and is not yet committed.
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

  /// Takes note of what a name leads to; the kernel must be told.
  Node found(Node parent, String name, LeasedStatus found) {
    Node node = nodes.lookedUp(parent, name, found.status());
    opened.of(node).ifPresent(file -> file.noticed(found.status()));
    nodes.remember(node, new CachedLookup(parent.id(), name, files, moment, found));
    return node;
  }

  /// Answers with what a name leads to.
  Node entry(Node parent, String name, LeasedStatus found, Reply reply) {
    Node node = found(parent, name, found);
    allow(node, found, reply);
    reply.entry(node.id(), attributes(node, found.status()));
    sizeIsTold(node, reply);
    return node;
  }

  /// After the size was written into the answer to a look. Not for changes: they hold locks that a
  /// drop would wait for.
  void sizeIsTold(Node node, Reply reply) {
    if (opened.of(node).isPresent() && node.pages().endIsOld()) {
      reply.dropFirst(node.id(), node.pages()::dropEnd);
    }
  }

  /// Answers with what a name leads to since a moment ago.
  Node entry(Node parent, String name, FileStatus status, Reply reply) {
    Node node = nodes.lookedUp(parent, name, status);
    opened.of(node).ifPresent(file -> file.noticed(status));
    reply.entry(node.id(), attributes(node, status));
    return node;
  }
}
