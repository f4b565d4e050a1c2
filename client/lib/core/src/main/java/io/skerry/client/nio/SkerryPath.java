package io.skerry.client.nio;

import io.skerry.client.LinkPolicy;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.ClosedFileSystemException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A path in one cluster, either absolute ("/namespace/a/b") or relative to "/". Follows Unix path
/// semantics: the empty path has one empty name and the root has none.
final class SkerryPath implements Path {
  private static final int MAX_BYTES = 4096;
  private static final String DOT = ".";
  private static final String DOT_DOT = "..";

  private final SkerryFileSystem fileSystem;
  private final boolean absolute;
  private final List<String> names;

  /// Base of a relative path: the inode path of an open directory, or empty for "/".
  private final String basePath;

  /// The exact text if this path was read from a symbolic link, including redundant slashes.
  private final @Nullable String linkText;

  private SkerryPath(
      SkerryFileSystem fileSystem,
      boolean absolute,
      List<String> names,
      String basePath,
      @Nullable String linkText) {
    this.linkText = linkText;
    this.fileSystem = fileSystem;
    this.basePath = absolute ? "" : basePath;
    this.absolute = absolute;
    this.names = !absolute && names.isEmpty() ? List.of("") : List.copyOf(names);
  }

  /// Parses a path, ignoring repeated and trailing slashes.
  ///
  /// @throws InvalidPathException if the text contains NUL or an unpaired surrogate
  static SkerryPath parse(SkerryFileSystem fileSystem, String text) {
    int nul = text.indexOf('\0');
    if (nul >= 0) {
      throw new InvalidPathException(text, "Nul character not allowed", nul);
    }
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw new InvalidPathException(text, "Invalid Unicode: unpaired surrogate");
    }
    List<String> names = new ArrayList<>();
    for (String name : text.split("/", -1)) {
      if (!name.isEmpty()) {
        names.add(name);
      }
    }
    return new SkerryPath(fileSystem, text.startsWith("/"), names, "", null);
  }

  /// Parses the text of a symbolic link, which [#toString] returns unchanged.
  static SkerryPath ofLinkText(SkerryFileSystem fileSystem, String text) {
    SkerryPath path = parse(fileSystem, text);
    return new SkerryPath(fileSystem, path.absolute, path.names, "", text);
  }

  /// Casts a path to this provider's type.
  ///
  /// @throws ProviderMismatchException if it belongs to another provider
  static SkerryPath of(Path path) {
    Objects.requireNonNull(path);
    if (path instanceof SkerryPath skerryPath) {
      return skerryPath;
    }
    throw new ProviderMismatchException(path + " is not a Skerry path");
  }

  private SkerryPath with(boolean isAbsolute, List<String> newNames) {
    return new SkerryPath(fileSystem, isAbsolute, newNames, basePath, null);
  }

  /// Returns this path anchored at an open directory. Absolute paths are unaffected.
  ///
  /// @param directory inode path of the directory
  SkerryPath anchoredAt(String directory) {
    return new SkerryPath(fileSystem, absolute, names, directory, null);
  }

  private boolean isEmpty() {
    return !absolute && names.size() == 1 && names.get(0).isEmpty();
  }

  @Override
  public SkerryFileSystem getFileSystem() {
    return fileSystem;
  }

  io.skerry.client.FileSystem files() {
    return fileSystem.files();
  }

  @Override
  public boolean isAbsolute() {
    return absolute;
  }

  @Override
  public @Nullable SkerryPath getRoot() {
    return absolute ? with(true, List.of()) : null;
  }

  @Override
  public @Nullable SkerryPath getFileName() {
    return names.isEmpty() ? null : with(false, List.of(names.get(names.size() - 1)));
  }

  @Override
  public @Nullable SkerryPath getParent() {
    int count = names.size();
    if (count == 0 || (!absolute && count == 1)) {
      return null;
    }
    return with(absolute, names.subList(0, count - 1));
  }

  @Override
  public int getNameCount() {
    return names.size();
  }

  @Override
  public SkerryPath getName(int index) {
    if (index < 0 || index >= names.size()) {
      throw new IllegalArgumentException(
          "index " + index + " is out of range for " + names.size() + " names");
    }
    return with(false, List.of(names.get(index)));
  }

  @Override
  public SkerryPath subpath(int begin, int end) {
    if (begin < 0 || begin >= end || end > names.size()) {
      throw new IllegalArgumentException(
          begin + " to " + end + " is not a valid range for " + names.size() + " names");
    }
    return with(false, names.subList(begin, end));
  }

  @Override
  public boolean startsWith(Path other) {
    if (!hasSameFileSystem(other)) {
      return false;
    }
    SkerryPath prefix = (SkerryPath) other;
    int count = prefix.names.size();
    return prefix.absolute == absolute
        && prefix.isEmpty() == isEmpty()
        && count <= names.size()
        && names.subList(0, count).equals(prefix.names);
  }

  @Override
  public boolean endsWith(Path other) {
    if (!hasSameFileSystem(other)) {
      return false;
    }
    SkerryPath suffix = (SkerryPath) other;
    if (suffix.absolute) {
      return equals(suffix);
    }
    int from = names.size() - suffix.names.size();
    return suffix.isEmpty() == isEmpty()
        && from >= 0
        && names.subList(from, names.size()).equals(suffix.names);
  }

  private boolean hasSameFileSystem(Path other) {
    Objects.requireNonNull(other);
    return other instanceof SkerryPath that && that.fileSystem.equals(fileSystem);
  }

  @Override
  public SkerryPath normalize() {
    List<String> normalized = new ArrayList<>();
    for (String name : names) {
      if (name.equals(DOT_DOT)
          && !normalized.isEmpty()
          && !normalized.get(normalized.size() - 1).equals(DOT_DOT)) {
        normalized.remove(normalized.size() - 1);
      } else if (!name.equals(DOT) && !(name.equals(DOT_DOT) && absolute)) {
        normalized.add(name);
      }
    }
    return with(absolute, normalized);
  }

  private boolean hasDots() {
    return names.contains(DOT) || names.contains(DOT_DOT);
  }

  boolean hasDotDot() {
    return names.contains(DOT_DOT);
  }

  List<String> names() {
    return names;
  }

  @Override
  public SkerryPath resolve(Path other) {
    SkerryPath second = of(other);
    if (second.absolute || isEmpty()) {
      return second;
    }
    return second.isEmpty() ? this : with(absolute, concat(names, second.names));
  }

  private static List<String> concat(List<String> first, List<String> second) {
    List<String> all = new ArrayList<>(first);
    all.addAll(second);
    return all;
  }

  /// Returns the path of the named entry in this directory.
  SkerryPath child(String name) {
    return isEmpty() ? with(false, List.of(name)) : with(absolute, concat(names, List.of(name)));
  }

  @Override
  public SkerryPath relativize(Path other) {
    SkerryPath target = of(other);
    if (target.absolute != absolute) {
      throw new IllegalArgumentException("one path is absolute, the other is not: " + other);
    }
    if (isEmpty()) {
      return target;
    }
    SkerryPath base = this;
    if (base.hasDots() || target.hasDots()) {
      base = base.normalize();
      target = target.normalize();
    }
    List<String> from = base.isEmpty() ? List.of() : base.names;
    List<String> to = target.isEmpty() ? List.of() : target.names;
    int common = 0;
    while (common < from.size() && common < to.size() && from.get(common).equals(to.get(common))) {
      common++;
    }
    List<String> remaining = from.subList(common, from.size());
    if (remaining.contains(DOT_DOT)) {
      throw new IllegalArgumentException(
          "cannot compute a relative path from " + this + " to " + other);
    }
    List<String> result = new ArrayList<>();
    remaining.forEach(name -> result.add(DOT_DOT));
    result.addAll(to.subList(common, to.size()));
    return with(false, result);
  }

  /// Ends with a slash if this is a directory or a link to one, which takes a request to find out.
  @Override
  public URI toUri() {
    String path = toAbsolutePath().joinNames();
    boolean slash = !path.endsWith("/") && isDirectory();
    return SkerryUri.of(fileSystem.cluster(), slash ? path + "/" : path);
  }

  /// Like the default provider, ignores errors and the thread's interrupt flag.
  private boolean isDirectory() {
    boolean interrupted = Thread.interrupted();
    try {
      return Attributes.stat(this, LinkPolicy.FOLLOW).isDirectory();
    } catch (IOException | ClosedFileSystemException e) {
      return false;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Resolves a relative path against "/".
  @Override
  public SkerryPath toAbsolutePath() {
    if (absolute) {
      return this;
    }
    return isEmpty() ? with(true, List.of()) : with(true, names);
  }

  @Override
  public SkerryPath toRealPath(LinkOption... options) throws IOException {
    return RealPath.resolve(this, Options.links(options));
  }

  /// Returns the path to pass to the client library, which does not accept "..".
  String clientPath() throws IOException {
    if (!basePath.isEmpty()) {
      if (hasDotDot()) {
        throw new FileSystemException(
            toString(), null, "a path relative to an open directory must not contain \"..\"");
      }
      return isEmpty() ? basePath : basePath + '/' + this;
    }
    SkerryPath absolutePath = toAbsolutePath();
    if (absolutePath.utf8().length > MAX_BYTES) {
      throw NioExceptions.of(ErrorCode.NAME_TOO_LONG, this);
    }
    return absolutePath.hasDotDot()
        ? RealPath.resolveDotDot(absolutePath)
        : absolutePath.joinNames();
  }

  @Override
  public WatchKey register(
      WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers)
      throws IOException {
    if (!(watcher instanceof SkerryWatchService service)) {
      throw new ProviderMismatchException("the watch service belongs to another provider");
    }
    return service.register(this, events, modifiers);
  }

  /// Compares UTF-8 bytes, matching the order of directory listings.
  @Override
  public int compareTo(Path other) {
    return Arrays.compareUnsigned(utf8(), of(other).utf8());
  }

  private byte[] utf8() {
    return joinNames().getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SkerryPath that
        && that.fileSystem.equals(fileSystem)
        && that.absolute == absolute
        && that.names.equals(names)
        && that.basePath.equals(basePath);
  }

  @Override
  public int hashCode() {
    return 31 * names.hashCode() + Boolean.hashCode(absolute);
  }

  @Override
  public String toString() {
    return linkText == null ? joinNames() : linkText;
  }

  private String joinNames() {
    String joined = String.join("/", names);
    return absolute ? "/" + joined : joined;
  }
}
