package io.skerry.fuse.ops;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.client.spi.LeasedStatus;
import io.skerry.fuse.content.OpenedFile;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.tree.Node;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// Handles requests that look up, create, remove or rename directory entries. The metadata service
/// retains files that are unlinked while open.
final class NameOperations {
  static final int RENAME_NOREPLACE = 1;
  private static final int RENAME_EXCHANGE = 2;
  private static final int RENAME_WHITEOUT = 4;
  private static final int UMASK = 0777;

  /// The kernel's limit.
  private static final int MAX_LINK_TARGET_BYTES = 4_095;

  private final RequestContext context;

  NameOperations(RequestContext context) {
    this.context = context;
  }

  Node lookUp(Node parent, Operation.Lookup lookup, SpecialFileGuard guard, Reply reply)
      throws SkerryException, FuseException {
    Optional<LeasedStatus> cached =
        context.nodes().cachedStatus(parent, lookup.name(), context.files(), context.generation());
    if (cached.isPresent() && !guard.covers(cached.get().status())) {
      return context.replyEntry(parent, lookup.name(), cached.get(), reply);
    }
    String path = context.nodes().path(parent, lookup.name());
    try {
      LeasedStatus found = CachedFiles.of(context.files()).lookup(path);
      if (guard.covers(found.status())) {
        guard.check(context.files(), context.nodes().path(parent), path, found.status());
      }
      return context.replyEntry(parent, lookup.name(), found, reply);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND) {
        context.nodes().recordRemoval(parent, lookup.name());
      }
      throw e;
    }
  }

  void readLink(Node node, Reply reply) throws SkerryException, FuseException {
    String target =
        context.status(node).linkTarget().orElseThrow(() -> new FuseException(Errno.EINVAL));
    byte[] bytes = target.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > MAX_LINK_TARGET_BYTES) {
      throw new FuseException(Errno.ENAMETOOLONG);
    }
    reply.bytes(bytes);
  }

  void makeDirectory(Node parent, Operation.MakeDirectory request, Reply reply)
      throws SkerryException, FuseException {
    String path = context.nodes().path(parent, request.name());
    FileStatus created =
        context
            .files()
            .createDirectory(path, request.mode() & Modes.PERMISSIONS, umask(request.umask()));
    context.replyEntry(parent, request.name(), created, reply);
  }

  void makeSymbolicLink(Node parent, Operation.MakeSymbolicLink request, Reply reply)
      throws SkerryException, FuseException {
    String path = context.nodes().path(parent, request.name());
    FileStatus created = context.files().createSymbolicLink(path, request.target());
    context.replyEntry(parent, request.name(), created, reply);
  }

  void makeNode(Node parent, Operation.MakeNode request, Reply reply)
      throws SkerryException, FuseException {
    String path = context.nodes().path(parent, request.name());
    int mode = request.mode() & Modes.PERMISSIONS;
    int umask = umask(request.umask());
    FileType type = Modes.type(request.mode());
    FileStatus created =
        switch (type) {
          case REGULAR -> createFile(path, mode, umask);
          case DIRECTORY, SYMBOLIC_LINK -> throw new FuseException(Errno.EINVAL);
          case FIFO, SOCKET, CHARACTER_DEVICE, BLOCK_DEVICE ->
              context
                  .files()
                  .createSpecial(path, type, mode, umask, Modes.decodeDevice(request.device()));
        };
    context.replyEntry(parent, request.name(), created, reply);
  }

  static int umask(int requested) {
    return requested & UMASK;
  }

  private FileStatus createFile(String path, int mode, int umask) throws SkerryException {
    CreateOptions options = CreateOptions.defaults().withMode(mode).withUmask(umask);
    try (FileEditor created = context.files().edit(path, options)) {
      return created.status();
    }
  }

  void link(Node parent, Operation.Link link, Reply reply) throws SkerryException, FuseException {
    Node existing = context.nodes().node(link.existing());
    String path = context.nodes().path(parent, link.name());
    Optional<OpenedFile> file = context.openFiles().find(existing);
    if (file.isPresent() && existing.isUnnamed()) {
      var _ = file.get().commit(); // a file from O_TMPFILE must appear with its data
    }
    FileStatus created = context.files().createLink(path, context.pathForUpdate(existing));
    context.replyEntry(parent, link.name(), created, reply);
  }

  void unlink(Node parent, Operation.Unlink unlink) throws SkerryException, FuseException {
    String path = context.nodes().path(parent, unlink.name());
    context.files().delete(path);
    context.nodes().recordRemoval(parent, unlink.name());
  }

  void removeDirectory(Node parent, Operation.RemoveDirectory remove)
      throws SkerryException, FuseException {
    String path = context.nodes().path(parent, remove.name());
    context.files().removeDirectory(path);
    context.nodes().recordRemoval(parent, remove.name());
  }

  void rename(Node parent, Operation.Rename rename) throws SkerryException, FuseException {
    Node newParent = context.nodes().node(rename.newParent());
    String source = context.nodes().path(parent, rename.name());
    String target = context.nodes().path(newParent, rename.newName());
    switch (rename.flags()) {
      case 0, RENAME_NOREPLACE -> {
        context.files().rename(source, target, /* replace= */ rename.flags() == 0);
        context.nodes().recordRename(parent, rename.name(), newParent, rename.newName());
      }
      case RENAME_WHITEOUT, RENAME_WHITEOUT | RENAME_NOREPLACE -> {
        context
            .files()
            .renameWithWhiteout(source, target, /* replace= */ rename.flags() == RENAME_WHITEOUT);
        context.nodes().recordRename(parent, rename.name(), newParent, rename.newName());
      }
      case RENAME_EXCHANGE -> {
        context.files().exchange(source, target);
        context.nodes().recordExchange(parent, rename.name(), newParent, rename.newName());
      }
      default -> throw new FuseException(Errno.EINVAL, "renameat2 flags " + rename.flags());
    }
  }
}
