package io.skerry.transfer.local;

import io.skerry.transfer.disk.DiskBackend;
import io.skerry.transfer.disk.FileNames;
import io.skerry.transfer.disk.FileStat;
import io.skerry.transfer.disk.PortableFiles;
import io.skerry.transfer.store.Accounts;
import io.skerry.transfer.store.Creation;
import io.skerry.transfer.store.Losses;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The operations of [DiskBackend#PORTABLE]. It knows no accounts, ACLs, holes or special files.
record PortableDisk(FileSystem files) implements LocalDisk {
  private static final Accounts NO_ACCOUNTS =
      new Accounts() {
        @Override
        public Optional<Integer> id(String name) {
          return Optional.empty();
        }

        @Override
        public Optional<String> name(int id) {
          return Optional.empty();
        }
      };

  private static FileSystemException failure(Object path, String reason) {
    return new FileSystemException(path.toString(), null, reason);
  }

  @Override
  public DiskBackend backend() {
    return DiskBackend.PORTABLE;
  }

  @Override
  public Path path(String text) throws IOException {
    int slash = text.lastIndexOf('/');
    try {
      if (slash < 0
          || PortableFiles.child(files.getPath(""), text.substring(slash + 1)).isPresent()) {
        return files.getPath(text);
      }
    } catch (InvalidPathException e) {
      // Reported below.
    }
    throw failure(text, FileNames.UNSTORABLE);
  }

  @Override
  public Optional<FileStat> find(Path path, boolean follow) throws IOException {
    try {
      return follow ? Optional.of(FileStat.read(path)) : PortableFiles.find(path);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /// Java has no such handle, so the path is only checked before it is used.
  @Override
  public DirectoryHandle openDirectory(Path path) {
    return new DirectoryHandle(path, () -> {});
  }

  @Override
  public Optional<String> readLink(Path path) throws IOException {
    return PortableFiles.readLink(path);
  }

  @Override
  public Map<String, byte[]> readXattrs(Path path, FileStat status, Losses omitted)
      throws IOException {
    Map<String, byte[]> xattrs = new TreeMap<>();
    int type = status.mode() & FileStat.TYPE;
    if (type == FileStat.REGULAR || type == FileStat.DIRECTORY) { // Java opens the file.
      for (String name : PortableFiles.listXattrs(path)) {
        xattrs.put(name, PortableFiles.getXattr(path, name));
      }
    }
    return xattrs;
  }

  @Override
  public void makeDirectory(Path path) throws IOException {
    Files.createDirectory(path, PortableFiles.creationMode(path, 0700));
  }

  @Override
  public void makeSymbolicLink(Path path, String text) throws IOException {
    if (!PortableFiles.createLink(path, text)) {
      throw failure(path, "this system cannot store the symbolic link");
    }
  }

  @Override
  public void makeHardLink(Path path, Path existing) throws IOException {
    if (!Files.isRegularFile(existing, LinkOption.NOFOLLOW_LINKS)) {
      throw failure(path, "only regular files can have hard links here");
    }
    Files.createLink(path, existing);
  }

  @Override
  public void makeSpecial(Path path, Creation.Special special) throws IOException {
    throw failure(path, "creating a FIFO, socket or device requires Linux");
  }

  @Override
  public void rename(Path from, Path to, boolean replace) throws IOException {
    if (replace && Files.isDirectory(to, LinkOption.NOFOLLOW_LINKS)) {
      throw failure(to, "Is a directory");
    } else if (replace) {
      PortableFiles.rename(from, to);
    } else if (!PortableFiles.renameIfAbsent(from, to, /* isPrivate= */ true)) {
      throw new FileAlreadyExistsException(to.toString());
    }
  }

  @Override
  public void setXattr(Path path, String name, byte[] value) throws IOException {
    PortableFiles.setXattr(path, name, value);
  }

  @Override
  public void removeXattr(Path path, String name) {
    // Only ACLs are removed, and Java cannot reach them.
  }

  @Override
  public void setOwners(Path path, int uid, int gid) throws IOException {
    throw failure(path, "requires Linux");
  }

  @Override
  public void setMode(Path path, int mode) throws IOException {
    PortableFiles.setMode(path, mode);
  }

  @Override
  public void setTimes(Path path, Optional<Instant> mtime, Optional<Instant> atime)
      throws IOException {
    PortableFiles.setTimes(path, mtime, atime);
  }

  @Override
  public int userId() throws IOException {
    return PortableFiles.userId(files.getPath(""));
  }

  @Override
  public Accounts users() {
    return NO_ACCOUNTS;
  }

  @Override
  public Accounts groups() {
    return NO_ACCOUNTS;
  }
}
