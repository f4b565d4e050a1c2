package io.skerry.fuse.ops;

import io.skerry.client.AclEntry;
import io.skerry.client.FileAcls;
import io.skerry.client.FileAttributes;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.tree.Node;
import io.skerry.proto.types.FileType;
import java.io.ByteArrayOutputStream;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Handles `user.*` extended attributes and POSIX ACLs, which Linux exposes as extended attributes.
/// All other names are rejected locally, without a metadata request.
final class ExtendedAttributes {
  private static final String USER = "user.";
  private static final int CREATE = 1;
  private static final int REPLACE = 2;

  private final RequestContext surface;
  private final Accounts accounts;

  ExtendedAttributes(RequestContext surface, Accounts accounts) {
    this.surface = surface;
    this.accounts = accounts;
  }

  private FileAttributes attributes() {
    return surface.files().attributes();
  }

  /// Linux allows these attributes only on regular files and directories. The client library would
  /// follow a symbolic link.
  private static boolean has(Node node) {
    return node.type() == FileType.REGULAR || node.type() == FileType.DIRECTORY;
  }

  private static void requireUser(String name) throws FuseException {
    if (!name.startsWith(USER)) {
      throw new FuseException(Errno.EOPNOTSUPP, "only user.* attributes and POSIX ACLs are supported");
    }
  }

  private static void requireLists(Node node) throws FuseException {
    if (!has(node)) {
      throw new FuseException(
          Errno.EOPNOTSUPP, "ACLs are supported only on files and directories");
    }
  }

  void get(Node node, Operation.GetExtendedAttribute get, Reply reply)
      throws SkerryException, FuseException {
    if (PosixAcl.is(get.name())) {
      reply.value(acl(node, get.name()), get.size());
      return;
    }
    requireUser(get.name());
    if (!has(node)) {
      throw new FuseException(Errno.ENODATA);
    }
    reply.value(attributes().get(surface.path(node), get.name()), get.size());
  }

  /// Returns the encoded ACL, or fails with ENODATA if the file has only mode bits.
  private byte[] acl(Node node, String name) throws SkerryException, FuseException {
    requireLists(node);
    boolean defaults = name.equals(PosixAcl.DEFAULT);
    if (!surface.status(node).hasAcl()) {
      // fast path: `ls -l` queries every file, and few have an ACL
      throw new FuseException(Errno.ENODATA); 
    }
    FileAcls lists = attributes().acl(surface.path(node));
    List<AclEntry> entries = defaults ? lists.defaults() : lists.access();
    if (entries.isEmpty()) {
      throw new FuseException(Errno.ENODATA);
    }
    return PosixAcl.encoded(entries, accounts);
  }

  private void setAcl(Node node, String name, List<AclEntry> entries)
      throws SkerryException, FuseException {
    requireLists(node);
    String path = surface.pathToChange(node);
    if (name.equals(PosixAcl.DEFAULT)) {
      attributes().setDefaultAcl(path, entries);
    } else {
      attributes().setAcl(path, entries);
    }
  }

  void list(Node node, Operation.ListExtendedAttributes list, Reply reply)
      throws SkerryException, FuseException {
    ByteArrayOutputStream names = new ByteArrayOutputStream();
    if (has(node)) {
      List<String> all = new ArrayList<>();
      if (surface.remembered(node).filter(CachedFiles.Remembered::bare).isEmpty()) {
        all.addAll(attributes().list(surface.path(node)));
      }
      all.addAll(aclNames(node));
      for (String name : all) {
        names.writeBytes(name.getBytes(StandardCharsets.UTF_8));
        names.write(0);
      }
    }
    reply.value(names.toByteArray(), list.size());
  }

  /// Returns the ACL attribute names for LISTXATTR. Recent tools copy an ACL only if it is listed.
  private List<String> aclNames(Node node) throws SkerryException, FuseException {
    List<String> names = new ArrayList<>();
    if (surface.status(node).hasAcl()) {
      FileAcls lists = attributes().acl(surface.path(node));
      if (lists.access().stream().anyMatch(entry -> entry.tag() == AclEntry.Tag.MASK)) {
        names.add(PosixAcl.ACCESS);
      }
      if (!lists.defaults().isEmpty()) {
        names.add(PosixAcl.DEFAULT);
      }
    }
    return names;
  }

  void set(Node node, Operation.SetExtendedAttribute set) throws SkerryException, FuseException {
    byte[] value = set.value().toArray(ValueLayout.JAVA_BYTE);
    if (PosixAcl.is(set.name())) {
      setAcl(node, set.name(), PosixAcl.decoded(value));
      return;
    }
    requireUser(set.name());
    if (!has(node)) {
      throw new FuseException(Errno.EPERM);
    }
    FileAttributes.Existing existing =
        switch (set.flags()) {
          case 0 -> FileAttributes.Existing.ANY;
          case CREATE -> FileAttributes.Existing.MUST_NOT_EXIST;
          case REPLACE -> FileAttributes.Existing.MUST_EXIST;
          default -> throw new FuseException(Errno.EINVAL);
        };
    attributes().set(surface.pathToChange(node), set.name(), value, existing);
  }

  void remove(Node node, Operation.RemoveExtendedAttribute remove)
      throws SkerryException, FuseException {
    if (PosixAcl.is(remove.name())) {
      setAcl(node, remove.name(), List.of());
      return;
    }
    requireUser(remove.name());
    if (!has(node)) {
      throw new FuseException(Errno.EPERM);
    }
    attributes().remove(surface.pathToChange(node), remove.name());
  }
}
