package io.skerry.proto.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.List;
import java.util.Set;

/// Creates local files and directories that only the current user can access, from the moment of
/// creation: with mode 0600 or 0700, or on Windows with an ACL that names only the user. A file
/// system without permissions, such as exFAT, protects nothing. Thread-safe.
public final class PrivateFiles {
  private PrivateFiles() {}

  private record InitialAcl(String name, List<AclEntry> value)
      implements FileAttribute<List<AclEntry>> {}

  /// Creates a directory and its missing ancestors. Existing directories are not changed.
  public static void createDirectories(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null) {
      createDirectories(parent);
    }
    try {
      createDirectory(directory);
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(directory)) {
        throw e;
      }
    }
  }

  /// Creates a directory. On Windows, the entries that are later created in it inherit its ACL.
  ///
  /// @throws FileAlreadyExistsException if the name exists
  public static void createDirectory(Path directory) throws IOException {
    Files.createDirectory(directory, attributes(directory, true));
    removeInheritedAccess(directory);
  }

  /// Creates a file and opens it for writing.
  ///
  /// @throws FileAlreadyExistsException if the name exists, also as a symbolic link
  public static FileChannel create(Path file) throws IOException {
    var options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    FileChannel channel = FileChannel.open(file, options, attributes(file, false));
    try {
      removeInheritedAccess(file);
      return channel;
    } catch (IOException e) {
      channel.close();
      Files.deleteIfExists(file);
      throw e;
    }
  }

  /// Makes an existing file or directory private, but not the entries of a directory.
  public static void restrict(Path path) throws IOException {
    if (DurableFiles.isPosix(path)) {
      Files.setPosixFilePermissions(path, mode(Files.isDirectory(path)));
    } else {
      removeInheritedAccess(path);
    }
  }

  /// Windows may merge the parent's inheritable entries into the ACL given at creation.
  private static void removeInheritedAccess(Path path) throws IOException {
    if (storesAcl(path)) {
      Files.getFileAttributeView(path, AclFileAttributeView.class)
          .setAcl(acl(path, Files.isDirectory(path)));
    }
  }

  /// Returns whether an ACL, instead of a mode, protects an existing file.
  static boolean storesAcl(Path path) throws IOException {
    return usesAcls(path)
        && Files.getFileStore(path).supportsFileAttributeView(AclFileAttributeView.class);
  }

  private static boolean usesAcls(Path path) {
    return !DurableFiles.isPosix(path)
        && path.getFileSystem().supportedFileAttributeViews().contains("acl");
  }

  private static FileAttribute<?>[] attributes(Path path, boolean directory) throws IOException {
    if (DurableFiles.isPosix(path)) {
      return new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(mode(directory))};
    }
    // Other providers accept an ACL only after creation.
    return usesAcls(path) && path.getFileSystem().equals(FileSystems.getDefault())
        ? new FileAttribute<?>[] {new InitialAcl("acl:acl", acl(path, directory))}
        : new FileAttribute<?>[0];
  }

  private static Set<PosixFilePermission> mode(boolean directory) {
    return PosixFilePermissions.fromString(directory ? "rwx------" : "rw-------");
  }

  private static List<AclEntry> acl(Path path, boolean directory) throws IOException {
    return List.of(
        AclEntry.newBuilder()
            .setType(AclEntryType.ALLOW)
            .setPrincipal(currentUser(path))
            .setPermissions(AclEntryPermission.values())
            .setFlags(
                directory
                    ? Set.of(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT)
                    : Set.of())
            .build());
  }

  /// The owner of a new file would not do: in an elevated process it is the group of
  /// administrators. Unlike `user.name`, the name of the process's user includes the domain.
  private static UserPrincipal currentUser(Path path) throws IOException {
    var accounts = path.getFileSystem().getUserPrincipalLookupService();
    String unqualified = System.getProperty("user.name");
    try {
      return accounts.lookupPrincipalByName(
          ProcessHandle.current().info().user().orElse(unqualified));
    } catch (UserPrincipalNotFoundException e) {
      return accounts.lookupPrincipalByName(unqualified);
    }
  }
}
