package io.skerry.client.nio;

import io.skerry.client.DefaultAcl;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Umask;
import io.skerry.client.error.SkerryException;
import java.io.IOException;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Implements the basic, posix and owner views of a path; `name` identifies the requested view.
record AttributeViews(String name, SkerryPath path, LinkPolicy links)
    implements PosixFileAttributeView {
  private static final int GROUP_EXECUTE = 010;

  /// Returns the view of the given type, or null if the type is not supported.
  static <V extends FileAttributeView> @Nullable V of(
      SkerryPath path, Class<V> type, LinkPolicy links) {
    if (type == BasicFileAttributeView.class) {
      return type.cast(new AttributeViews("basic", path, links));
    }
    if (type == PosixFileAttributeView.class) {
      return type.cast(new AttributeViews("posix", path, links));
    }
    if (type == FileOwnerAttributeView.class) {
      return type.cast(new AttributeViews("owner", path, links));
    }
    if (type == AclFileAttributeView.class) {
      return type.cast(new AclView(path, links));
    }
    if (type == UserDefinedFileAttributeView.class) {
      return type.cast(new UserView(path, links));
    }
    return null;
  }

  @Override
  public PosixFileAttributes readAttributes() throws IOException {
    return Attributes.read(path, links);
  }

  /// Ignores `created`, because Skerry does not store creation times.
  @Override
  public void setTimes(
      @Nullable FileTime modified, @Nullable FileTime accessed, @Nullable FileTime created)
      throws IOException {
    if (modified == null && accessed == null) {
      return;
    }
    String clientPath = path.clientPath();
    NioExceptions.run(
        path,
        () ->
            path.files()
                .setTimes(
                    clientPath,
                    Optional.ofNullable(accessed).map(FileTime::toInstant),
                    Optional.ofNullable(modified).map(FileTime::toInstant),
                    links));
  }

  @Override
  public void setPermissions(Set<PosixFilePermission> permissions) throws IOException {
    int mode = Modes.bits(permissions);
    if (JdkCaller.isCopying()) {
      setModeOfCopy(mode);
    } else {
      setMode(mode);
    }
  }

  /// Another provider's mode makes the copy private, and overrides a default ACL, only if it is
  /// owner-only and the umask does not explain that.
  private void setModeOfCopy(int sourceMode) throws IOException {
    FileStatus copy = Attributes.stat(path, links);
    int umask = Umask.ofProcess();
    if ((sourceMode & 077) == 0 && !Umask.isOwnerOnly(umask, copy.isDirectory())) {
      setMode(sourceMode);
      return;
    }
    FileAttributes attributes = path.files().attributes();
    int mode =
        NioExceptions.call(path, () -> attributes.defaultAcl(Transfer.parent(copy.path())))
            .map(it ->
                it.inherit(DefaultAcl.creationMode(sourceMode, copy.isDirectory(), umask)).mode()
                    | (copy.mode() & ~0777))
            .orElse(sourceMode);
    if ((mode & 077) != 0) {
      setMode(mode);
      return;
    }
    // A mode from a umask leaves a private entry private, so a harmless bit ends that first.
    setMode(mode | GROUP_EXECUTE);
    NioExceptions.run(
        path,
        () -> {
          FileAcls acls = attributes.acl(copy.path());
          var wanted = EntryAttributes.ofMode(mode).withAcls(acls.access(), acls.defaults());
          Optional<SkerryException> failure =
              attributes.setAll(List.of(Map.entry(copy.path(), wanted.withFromUmask(true)))).get(0);
          if (failure.isPresent()) {
            throw failure.get();
          }
        });
  }

  void setMode(int mode) throws IOException {
    if (links == LinkPolicy.NO_FOLLOW && Attributes.stat(path, links).isSymbolicLink()) {
      throw new UnsupportedOperationException("a symbolic link has no permissions: " + path);
    }
    String clientPath = path.clientPath();
    NioExceptions.run(path, () -> path.files().setMode(clientPath, mode));
  }

  @Override
  public UserPrincipal getOwner() throws IOException {
    return readAttributes().owner();
  }

  @Override
  public void setOwner(UserPrincipal owner) throws IOException {
    chown(Optional.of(owner.getName()), Optional.empty());
  }

  @Override
  public void setGroup(GroupPrincipal group) throws IOException {
    chown(Optional.empty(), Optional.of(group.getName()));
  }

  void chown(Optional<String> owner, Optional<String> group) throws IOException {
    String clientPath = path.clientPath();
    NioExceptions.run(path, () -> path.files().setOwner(clientPath, owner, group, links));
  }
}
