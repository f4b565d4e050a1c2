package io.skerry.fuse.ops;

import io.skerry.client.AclEntry;
import io.skerry.client.FileAcls;
import io.skerry.client.FileAttributes;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.client.spi.PosixAcl;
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
  private static final String USER_PREFIX = "user.";
  private static final int XATTR_CREATE = 1;
  private static final int XATTR_REPLACE = 2;

  private final RequestContext context;
  private final AccountIdCache accounts;
  private final HostIds.Maps ids;

  ExtendedAttributes(RequestContext context, AccountIdCache accounts, HostIds.Maps ids) {
    this.ids = ids;
    this.context = context;
    this.accounts = accounts;
  }

  private FileAttributes attributes() {
    return context.files().attributes();
  }

  /// Linux allows these attributes only on regular files and directories. The client library would
  /// follow a symbolic link.
  private static boolean supportsXattrs(Node node) {
    return node.type() == FileType.REGULAR || node.type() == FileType.DIRECTORY;
  }

  static boolean isSupported(String name) {
    return name.startsWith(USER_PREFIX) || AclXattrs.isAclName(name);
  }

  private static void requireUserPrefix(String name) throws FuseException {
    if (!name.startsWith(USER_PREFIX)) {
      throw new FuseException(
          Errno.EOPNOTSUPP, "only user.* attributes and POSIX ACLs are supported");
    }
  }

  private static void requireAclSupport(Node node) throws FuseException {
    if (!supportsXattrs(node)) {
      throw new FuseException(Errno.EOPNOTSUPP, "ACLs are supported only on files and directories");
    }
  }

  void get(Node node, Operation.GetExtendedAttribute get, Reply reply)
      throws SkerryException, FuseException {
    if (AclXattrs.isAclName(get.name())) {
      reply.xattr(acl(node, get.name()), get.size());
      return;
    }
    requireUserPrefix(get.name());
    if (!supportsXattrs(node)) {
      throw new FuseException(Errno.ENODATA);
    }
    reply.xattr(attributes().get(context.path(node), get.name()), get.size());
  }

  /// Returns the encoded ACL, or fails with ENODATA if the file has only mode bits.
  private byte[] acl(Node node, String name) throws SkerryException, FuseException {
    requireAclSupport(node);
    boolean defaults = name.equals(PosixAcl.DEFAULT);
    if (!context.status(node).hasAcl()) {
      // fast path: `ls -l` queries every file, and few have an ACL
      throw new FuseException(Errno.ENODATA);
    }
    FileAcls acls = attributes().acl(context.path(node));
    List<AclEntry> entries = defaults ? acls.defaults() : acls.access();
    if (entries.isEmpty()) {
      throw new FuseException(Errno.ENODATA);
    }
    return AclXattrs.encode(entries, accounts, ids);
  }

  private void setAcl(Node node, String name, List<AclEntry> entries)
      throws SkerryException, FuseException {
    requireAclSupport(node);
    String path = context.pathForUpdate(node);
    if (name.equals(PosixAcl.DEFAULT)) {
      attributes().setDefaultAcl(path, entries);
    } else {
      attributes().setAcl(path, entries);
    }
  }

  void list(Node node, Operation.ListExtendedAttributes list, Reply reply)
      throws SkerryException, FuseException {
    ByteArrayOutputStream names = new ByteArrayOutputStream();
    if (supportsXattrs(node)) {
      List<String> all = new ArrayList<>();
      if (context.cachedEntry(node).filter(CachedFiles.CachedStatus::noXattrs).isEmpty()) {
        all.addAll(attributes().list(context.path(node)));
      }
      all.addAll(aclNames(node));
      for (String name : all) {
        names.writeBytes(name.getBytes(StandardCharsets.UTF_8));
        names.write(0);
      }
    }
    reply.xattr(names.toByteArray(), list.size());
  }

  /// Returns the ACL attribute names for LISTXATTR. Recent tools copy an ACL only if it is listed.
  private List<String> aclNames(Node node) throws SkerryException, FuseException {
    List<String> names = new ArrayList<>();
    if (context.status(node).hasAcl()) {
      FileAcls acls = attributes().acl(context.path(node));
      if (acls.access().stream().anyMatch(entry -> entry.tag() == AclEntry.Tag.MASK)) {
        names.add(PosixAcl.ACCESS);
      }
      if (!acls.defaults().isEmpty()) {
        names.add(PosixAcl.DEFAULT);
      }
    }
    return names;
  }

  void set(Node node, Operation.SetExtendedAttribute set) throws SkerryException, FuseException {
    byte[] value = set.value().toArray(ValueLayout.JAVA_BYTE);
    if (AclXattrs.isAclName(set.name())) {
      setAcl(node, set.name(), AclXattrs.toCluster(AclXattrs.decode(value), ids));
      return;
    }
    requireUserPrefix(set.name());
    if (!supportsXattrs(node)) {
      throw new FuseException(Errno.EPERM);
    }
    FileAttributes.SetMode existing =
        switch (set.flags()) {
          case 0 -> FileAttributes.SetMode.ANY;
          case XATTR_CREATE -> FileAttributes.SetMode.MUST_NOT_EXIST;
          case XATTR_REPLACE -> FileAttributes.SetMode.MUST_EXIST;
          default -> throw new FuseException(Errno.EINVAL);
        };
    attributes().set(context.pathForUpdate(node), set.name(), value, existing);
  }

  void remove(Node node, Operation.RemoveExtendedAttribute remove)
      throws SkerryException, FuseException {
    if (AclXattrs.isAclName(remove.name())) {
      setAcl(node, remove.name(), List.of());
      return;
    }
    requireUserPrefix(remove.name());
    if (!supportsXattrs(node)) {
      throw new FuseException(Errno.EPERM);
    }
    attributes().remove(context.pathForUpdate(node), remove.name());
  }
}
