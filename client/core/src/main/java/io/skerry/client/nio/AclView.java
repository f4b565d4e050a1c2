package io.skerry.client.nio;

import io.skerry.client.FileAcls;
import io.skerry.client.FileAttributes;
import io.skerry.client.LinkPolicy;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;

/// Presents the access and default POSIX ACLs of a file as a single NFSv4 ACL.
record AclView(SkerryPath path, LinkPolicy links) implements AclFileAttributeView {

  @Override
  public String name() {
    return "acl";
  }

  private FileAttributes attributes() {
    return path.getFileSystem().files().attributes();
  }

  /// Returns the client library path. Fails for a symbolic link that is not followed, because links
  /// have no ACL.
  private String located() throws IOException {
    if (links == LinkPolicy.KEEP && Attributes.stat(path, links).isSymbolicLink()) {
      throw NioExceptions.of(ErrorCode.SYMBOLIC_LINK_LOOP, path);
    }
    return path.located();
  }

  @Override
  public List<AclEntry> getAcl() throws IOException {
    return shown(lists(located()));
  }

  private FileAcls lists(String located) throws IOException {
    return NioExceptions.about(path, () -> attributes().acl(located));
  }

  private static List<AclEntry> shown(FileAcls lists) {
    List<AclEntry> all = new ArrayList<>(AclMapping.toNfs(lists.access(), /* inherited= */ false));
    if (!lists.defaults().isEmpty()) {
      all.addAll(AclMapping.toNfs(lists.defaults(), /* inherited= */ true));
    }
    return all;
  }

  /// Writing back the result of {@link #getAcl} is a no-op, so it preserves the POSIX mask, which
  /// this view does not expose.
  @Override
  public void setAcl(List<AclEntry> wanted) throws IOException {
    String located = located();
    FileAcls before = lists(located);
    try {
      List<io.skerry.client.AclEntry> access = AclMapping.toPosix(wanted, /* inherited= */ false);
      List<io.skerry.client.AclEntry> defaults = AclMapping.toPosix(wanted, /* inherited= */ true);
      if (!same(access, before.access())) {
        NioExceptions.doing(path, () -> attributes().setAcl(located, access));
      }
      if (!same(defaults, before.defaults())) {
        NioExceptions.doing(path, () -> attributes().setDefaultAcl(located, defaults));
      }
    } catch (AclMapping.Inexpressible e) {
      FileSystemException refused =
          new FileSystemException(
              path.toString(), null, "no equivalent POSIX ACL: " + e.getMessage());
      refused.initCause(e);
      throw refused;
    }
  }

  private static boolean same(
      List<io.skerry.client.AclEntry> wanted, List<io.skerry.client.AclEntry> present) {
    return wanted.isEmpty() == present.isEmpty()
        && AclMapping.toNfs(wanted, /* inherited= */ false)
            .equals(AclMapping.toNfs(present, /* inherited= */ false));
  }

  private AttributeViews owned() {
    return new AttributeViews("owner", path, links);
  }

  @Override
  public UserPrincipal getOwner() throws IOException {
    return owned().getOwner();
  }

  @Override
  public void setOwner(UserPrincipal owner) throws IOException {
    owned().setOwner(owner);
  }
}
