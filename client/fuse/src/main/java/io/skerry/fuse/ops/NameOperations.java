package io.skerry.fuse.ops;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.client.spi.LeasedStatus;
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
  private static final int NO_REPLACE = 1;
  private static final int EXCHANGE = 2;
  private static final int UMASK = 0777;

  /// The kernel's limit. Older servers accepted one byte more.
  private static final int MAX_LINK_TARGET_BYTES = 4_095;

  private final RequestContext surface;

  NameOperations(RequestContext surface) {
    this.surface = surface;
  }

  Node lookUp(Node parent, Operation.Lookup lookup, Reply reply)
      throws SkerryException, FuseException {
    Optional<LeasedStatus> known =
        surface.nodes().known(parent, lookup.name(), surface.files(), surface.moment());
    if (known.isPresent()) {
      return surface.entry(parent, lookup.name(), known.get(), reply);
    }
    String path = surface.nodes().path(parent, lookup.name());
    try {
      return surface.entry(
          parent, lookup.name(), CachedFiles.of(surface.files()).find(path), reply);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND) {
        surface.nodes().removed(parent, lookup.name());
      }
      throw e;
    }
  }

  void readLink(Node node, Reply reply) throws SkerryException, FuseException {
    String target =
        surface.status(node).linkTarget().orElseThrow(() -> new FuseException(Errno.EINVAL));
    byte[] bytes = target.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > MAX_LINK_TARGET_BYTES) {
      throw new FuseException(Errno.ENAMETOOLONG);
    }
    reply.bytes(bytes);
  }

  void makeDirectory(Node parent, Operation.MakeDirectory make, Reply reply)
      throws SkerryException, FuseException {
    String path = surface.nodes().path(parent, make.name());
    FileStatus made =
        surface.files().makeDirectory(path, make.mode() & Modes.PERMISSIONS, umask(make.umask()));
    surface.entry(parent, make.name(), made, reply);
  }

  void makeSymbolicLink(Node parent, Operation.MakeSymbolicLink make, Reply reply)
      throws SkerryException, FuseException {
    String path = surface.nodes().path(parent, make.name());
    FileStatus made = surface.files().createSymbolicLink(path, make.target());
    surface.entry(parent, make.name(), made, reply);
  }

  void makeNode(Node parent, Operation.MakeNode make, Reply reply)
      throws SkerryException, FuseException {
    String path = surface.nodes().path(parent, make.name());
    int mode = make.mode() & Modes.PERMISSIONS;
    int umask = umask(make.umask());
    FileType type = Modes.type(make.mode());
    FileStatus made =
        switch (type) {
          case REGULAR -> makeFile(path, mode, umask);
          case DIRECTORY, SYMBOLIC_LINK -> throw new FuseException(Errno.EINVAL);
          case FIFO, SOCKET, CHARACTER_DEVICE, BLOCK_DEVICE ->
              surface
                  .files()
                  .createSpecial(path, type, mode, umask, Modes.fromKernel(make.device()));
        };
    surface.entry(parent, make.name(), made, reply);
  }

  static int umask(int sent) {
    return sent & UMASK;
  }

  private FileStatus makeFile(String path, int mode, int umask) throws SkerryException {
    CreateOptions options = CreateOptions.defaults().withMode(mode).withUmask(umask);
    try (FileEditor made = surface.files().edit(path, options)) {
      return made.status();
    }
  }

  void link(Node parent, Operation.Link link, Reply reply) throws SkerryException, FuseException {
    Node existing = surface.nodes().node(link.existing());
    String path = surface.nodes().path(parent, link.name());
    FileStatus made = surface.files().createLink(path, surface.pathToChange(existing));
    surface.entry(parent, link.name(), made, reply);
  }

  void unlink(Node parent, Operation.Unlink unlink) throws SkerryException, FuseException {
    String path = surface.nodes().path(parent, unlink.name());
    surface.files().delete(path);
    surface.nodes().removed(parent, unlink.name());
  }

  void removeDirectory(Node parent, Operation.RemoveDirectory remove)
      throws SkerryException, FuseException {
    String path = surface.nodes().path(parent, remove.name());
    surface.files().removeDirectory(path);
    surface.nodes().removed(parent, remove.name());
  }

  void rename(Node parent, Operation.Rename rename) throws SkerryException, FuseException {
    Node newParent = surface.nodes().node(rename.newParent());
    String source = surface.nodes().path(parent, rename.name());
    String target = surface.nodes().path(newParent, rename.newName());
    switch (rename.flags()) {
      case 0, NO_REPLACE -> {
        surface.files().rename(source, target, /* replace= */ rename.flags() == 0);
        surface.nodes().renamed(parent, rename.name(), newParent, rename.newName());
      }
      case EXCHANGE -> {
        surface.files().exchange(source, target);
        surface.nodes().exchanged(parent, rename.name(), newParent, rename.newName());
      }
      default -> throw new FuseException(Errno.EINVAL, "renameat2 flags " + rename.flags());
    }
  }
}
