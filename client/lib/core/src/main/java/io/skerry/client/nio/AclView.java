package io.skerry.client.nio;

import io.skerry.client.FileAcls;
import io.skerry.client.LinkPolicy;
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

  @Override
  public List<AclEntry> getAcl() throws IOException {
    return toNfs(readAcls(Attributes.xattrPath(path, links)));
  }

  private FileAcls readAcls(String clientPath) throws IOException {
    return NioExceptions.call(path, () -> path.files().attributes().acl(clientPath));
  }

  private static List<AclEntry> toNfs(FileAcls acls) {
    List<AclEntry> all = new ArrayList<>(AclMapping.toNfs(acls.access(), /* inherited= */ false));
    if (!acls.defaults().isEmpty()) {
      all.addAll(AclMapping.toNfs(acls.defaults(), /* inherited= */ true));
    }
    return all;
  }

  /// Writing back the result of {@link #getAcl} is a no-op, so it preserves the POSIX mask, which
  /// this view does not expose.
  @Override
  public void setAcl(List<AclEntry> requested) throws IOException {
    String clientPath = Attributes.xattrPath(path, links);
    FileAcls before = readAcls(clientPath);
    try {
      List<io.skerry.client.AclEntry> access =
          AclMapping.toPosix(requested, /* inherited= */ false);
      List<io.skerry.client.AclEntry> defaults =
          AclMapping.toPosix(requested, /* inherited= */ true);
      if (!isEquivalent(access, before.access())) {
        NioExceptions.run(path, () -> path.files().attributes().setAcl(clientPath, access));
      }
      if (!isEquivalent(defaults, before.defaults())) {
        NioExceptions.run(
            path, () -> path.files().attributes().setDefaultAcl(clientPath, defaults));
      }
    } catch (AclMapping.UnmappableAclException e) {
      FileSystemException failure =
          new FileSystemException(
              path.toString(), null, "no equivalent POSIX ACL: " + e.getMessage());
      failure.initCause(e);
      throw failure;
    }
  }

  private static boolean isEquivalent(
      List<io.skerry.client.AclEntry> requested, List<io.skerry.client.AclEntry> current) {
    return requested.isEmpty() == current.isEmpty()
        && AclMapping.toNfs(requested, /* inherited= */ false)
            .equals(AclMapping.toNfs(current, /* inherited= */ false));
  }

  private AttributeViews ownerView() {
    return new AttributeViews("owner", path, links);
  }

  @Override
  public UserPrincipal getOwner() throws IOException {
    return ownerView().getOwner();
  }

  @Override
  public void setOwner(UserPrincipal owner) throws IOException {
    ownerView().setOwner(owner);
  }
}
