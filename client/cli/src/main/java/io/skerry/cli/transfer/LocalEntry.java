package io.skerry.cli.transfer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// The attributes of a local file, including the mode bits that Java's POSIX view omits.
record LocalEntry(Path path, Kind kind, int mode, long size, Instant mtime) {
  private static final int TYPE_MASK = 0170000;
  private static final int PERMISSIONS = 07777;
  private static final String REPLACEMENT = "\uFFFD";

  /// The file type.
  enum Kind {
    REGULAR("file"),
    DIRECTORY("directory"),
    LINK("symbolic link"),
    PIPE("named pipe"),
    SOCKET("socket"),
    DEVICE("device");

    private final String label;

    Kind(String label) {
      this.label = label;
    }

    String label() {
      return label;
    }
  }

  /// Reads the attributes without following symbolic links.
  static LocalEntry of(Path path) throws IOException {
    Map<String, Object> attributes =
        Files.readAttributes(path, "unix:mode,size,lastModifiedTime", LinkOption.NOFOLLOW_LINKS);
    int mode = (Integer) attributes.getOrDefault("mode", 0);
    long size = (Long) attributes.getOrDefault("size", 0L);
    FileTime time = (FileTime) attributes.getOrDefault("lastModifiedTime", FileTime.fromMillis(0));
    return new LocalEntry(path, kind(mode & TYPE_MASK), mode & PERMISSIONS, size, time.toInstant());
  }

  private static Kind kind(int type) {
    return switch (type) {
      case 0100000 -> Kind.REGULAR;
      case 0040000 -> Kind.DIRECTORY;
      case 0120000 -> Kind.LINK;
      case 0010000 -> Kind.PIPE;
      case 0140000 -> Kind.SOCKET;
      default -> Kind.DEVICE;
    };
  }

  /// Returns the file name, or empty if it is not valid UTF-8.
  static Optional<String> name(Path path) {
    Path last = path.getFileName();
    String name = last == null ? "" : last.toString();
    boolean valid = !name.contains(REPLACEMENT) || path.resolveSibling(name).equals(path);
    return valid ? Optional.of(name) : Optional.empty();
  }

  /// Sets the modification time and, except on a symbolic link, the mode.
  static void setAttributes(Path path, int mode, Instant mtime, boolean link) throws IOException {
    if (!link) {
      Files.setAttribute(path, "unix:mode", mode);
    }
    Files.getFileAttributeView(path, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        .setTimes(FileTime.from(mtime), null, null);
  }
}
