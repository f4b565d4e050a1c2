package io.skerry.client.internal.path;

import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;

/// A validated absolute path: a namespace and the components below its root or below an inode. The
/// cluster root `/` has an empty namespace.
///
/// @param start the starting inode; empty for the namespace root
public record RemotePath(
    String namespace, List<String> names, Optional<StartInode> start, Pin pin) {
  /// Separates a path from its pin. Names cannot contain NUL, and the random number prevents
  /// untrusted input from forging a pin.
  private static final String PIN = "\0=" + ThreadLocalRandom.current().nextLong() + '=';

  /// The expected inode IDs of the last component and of its parent; 0 matches any.
  ///
  /// @param version for a conditional path, the expected data version
  /// @param ctimeNanos for a conditional path that covers attributes, the expected ctime
  /// @param boundary if not 0, the directory below which no symbolic link is followed
  /// @param depth the number of components that lead to `boundary`
  public record Pin(
      long inode,
      long directory,
      OptionalLong version,
      OptionalLong ctimeNanos,
      long boundary,
      int depth) {
    static final Pin NONE = new Pin(0, 0);

    Pin(long inode, long directory) {
      this(inode, directory, OptionalLong.empty(), OptionalLong.empty());
    }

    Pin(long inode, long directory, OptionalLong version, OptionalLong ctimeNanos) {
      this(inode, directory, version, ctimeNanos, 0, 0);
    }

    Pin beneath(long newBoundary, int newDepth) {
      return new Pin(inode, directory, version, ctimeNanos, newBoundary, newDepth);
    }

    static Pin parse(String text) {
      long[] values = Arrays.stream(text.split(",", 6)).mapToLong(Long::parseLong).toArray();
      return new Pin(
          values[0],
          values[1],
          Arrays.stream(values).skip(4).findFirst(),
          Arrays.stream(values).skip(5).findFirst(),
          values[2],
          (int) values[3]);
    }

    String text() {
      StringBuilder text = new StringBuilder().append(inode).append(',').append(directory);
      text.append(',').append(boundary).append(',').append(depth);
      version.ifPresent(value -> text.append(',').append(value));
      ctimeNanos.ifPresent(value -> text.append(',').append(value));
      return text.toString();
    }
  }

  public RemotePath {
    names = List.copyOf(names);
  }

  /// Creates an unpinned path.
  public RemotePath(String namespace, List<String> names, Optional<StartInode> start) {
    this(namespace, names, start, Pin.NONE);
  }

  /// Creates an unpinned path that starts at the namespace root.
  public RemotePath(String namespace, List<String> names) {
    this(namespace, names, Optional.empty());
  }

  /// Parses `/namespace/a/b` or the output of [#text]. Ignores repeated slashes, trailing slashes
  /// and `.` components.
  public static RemotePath parse(String text) throws SkerryException {
    int pin = text.indexOf(PIN);
    if (pin < 0) {
      return parseNames(text);
    }
    try {
      RemotePath plain = parseNames(text.substring(0, pin));
      return new RemotePath(
          plain.namespace, plain.names, plain.start, Pin.parse(text.substring(pin + PIN.length())));
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      throw invalidPath(printable(text.substring(0, pin)), "cannot append to a pinned path");
    }
  }

  /// Like [#parse], but rejects `/`.
  public static RemotePath parseInNamespace(String text) throws SkerryException {
    RemotePath parsed = parse(text);
    if (parsed.isClusterRoot()) {
      throw invalidPath(text, "path must start with /NAMESPACE");
    }
    return parsed;
  }

  /// Like [#parse], but rejects `/` and namespace roots.
  public static RemotePath parseBelowRoot(String text) throws SkerryException {
    RemotePath parsed = parseInNamespace(text);
    if (parsed.isNamespaceRoot()) {
      throw invalidPath(text, "is the root of a namespace");
    }
    return parsed;
  }

  private static RemotePath parseNames(String text) throws SkerryException {
    if (!text.startsWith("/")) {
      throw invalidPath(text, "path must start with /NAMESPACE");
    }
    List<String> parts = new ArrayList<>();
    Optional<StartInode> start = Optional.empty();
    for (String part : text.split("/", -1)) {
      if (parts.size() == 1 && start.isEmpty() && StartInode.hasPrefix(part)) {
        start =
            Optional.of(
                StartInode.parse(part)
                    .orElseThrow(() -> invalidPath(printable(text), "invalid inode reference")));
        continue;
      }
      if (part.isEmpty() || part.equals(".")) {
        continue;
      }
      if (part.equals("..")) {
        throw invalidPath(text, "'..' is not allowed in a path");
      }
      Optional<ErrorCode> problem = Name.validate(part);
      if (problem.isPresent() && problem.get() == ErrorCode.NAME_TOO_LONG) {
        throw SkerryException.of(ErrorCode.NAME_TOO_LONG, text);
      }
      if (problem.isPresent()) {
        throw invalidPath(printable(text), "a name is not valid UTF-8 or contains NUL");
      }
      parts.add(part);
    }
    return parts.isEmpty()
        ? new RemotePath("", parts)
        : new RemotePath(parts.get(0), parts.subList(1, parts.size()), start);
  }

  /// Returns the path of an inode in this namespace.
  public RemotePath from(StartInode inode) {
    return new RemotePath(namespace, List.of(), Optional.of(inode));
  }

  /// Returns this path, valid only while it refers to the given inode.
  public RemotePath expecting(long inode) throws SkerryException {
    return with(new Pin(inode, 0, pin.version(), pin.ctimeNanos()));
  }

  /// Returns this path, valid only while its parent is the given inode.
  public RemotePath expectingDirectory(long inode) throws SkerryException {
    return with(
        isConditional()
            ? new Pin(pin.inode(), inode, pin.version(), pin.ctimeNanos())
            : new Pin(0, inode));
  }

  /// Returns this path, valid only while its entry has this inode, data version and ctime.
  public RemotePath onlyIf(long inode, long version, OptionalLong ctimeNanos)
      throws SkerryException {
    return with(new Pin(inode, 0, OptionalLong.of(version), ctimeNanos));
  }

  /// Returns this path, confined to an ancestor that must have the given inode ID.
  public RemotePath beneath(RemotePath ancestor, long inode) throws SkerryException {
    int depth = ancestor.names.size();
    if (inode <= 0
        || depth > names.size()
        || !ancestor.equals(new RemotePath(namespace, names.subList(0, depth), start))) {
      throw invalidPath(toString(), "not within " + ancestor);
    }
    return new RemotePath(namespace, names, start, pin.beneath(inode, depth));
  }

  public boolean isConditional() {
    return pin.version().isPresent();
  }

  private RemotePath with(Pin expected) throws SkerryException {
    if (names.isEmpty() || Math.max(expected.inode(), expected.directory()) <= 0) {
      throw invalidPath(
          toString(), "pinning requires a path below a namespace root and a positive inode ID");
    }
    return new RemotePath(namespace, names, start, expected.beneath(pin.boundary(), pin.depth()));
  }

  public boolean isPinned() {
    return !pin.equals(Pin.NONE);
  }

  /// Returns an exception with the message `PATH: reason`.
  public SkerryException failure(ErrorCode code, String reason) {
    return SkerryException.of(code, toString(), reason);
  }

  public SkerryException failure(ErrorCode code, String reason, Throwable cause) {
    return SkerryException.of(code, toString(), reason, cause);
  }

  private static SkerryException invalidPath(String path, String reason) {
    return SkerryException.of(ErrorCode.INVALID_ARGUMENT, path, reason);
  }

  private static String printable(String text) {
    StringBuilder safe = new StringBuilder();
    text.codePoints()
        .map(
            c -> c == 0 || (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE) ? '?' : c)
        .forEach(safe::appendCodePoint);
    return safe.toString();
  }

  /// Returns whether this is `/`, which lists the namespaces.
  public boolean isClusterRoot() {
    return namespace.isEmpty();
  }

  public boolean isNamespaceRoot() {
    return !isClusterRoot() && names.isEmpty() && start.isEmpty();
  }

  /// Returns the parent path. The parent of `/` is `/`.
  public RemotePath parent() {
    return names.isEmpty()
        ? new RemotePath("", List.of())
        : new RemotePath(namespace, names.subList(0, names.size() - 1), start);
  }

  /// Returns the last component: the namespace name for a namespace root, empty for `/`.
  public String name() {
    return names.isEmpty() && start.isPresent()
        ? ""
        : names.isEmpty() ? namespace : names.get(names.size() - 1);
  }

  public RemotePath child(String name) {
    if (isClusterRoot()) {
      return new RemotePath(name, List.of());
    }
    List<String> childNames = new ArrayList<>(names);
    childNames.add(name);
    return new RemotePath(namespace, childNames, start);
  }

  public FileRef reference() {
    return reference(LinkPolicy.NO_FOLLOW);
  }

  /// Returns the inode ID if the path consists only of a starting inode.
  public Optional<Long> inodeId() {
    return names.isEmpty() ? start.map(StartInode::inode) : Optional.empty();
  }

  /// Converts this path to its protobuf form.
  public FileRef reference(LinkPolicy links) {
    FileRef.Builder file =
        FileRef.newBuilder()
            .setNamespace(namespace)
            .addAllNames(names)
            .setExpectedInode(pin.inode())
            .setExpectedParent(pin.directory())
            .setBoundaryInode(pin.boundary())
            .setBoundaryDepth(pin.depth())
            .setFollow(links == LinkPolicy.FOLLOW && !isPinned());
    if (isConditional()) {
      var condition = file.getPreconditionBuilder().setInode(pin.inode());
      pin.version().ifPresent(condition::setVersion);
      pin.ctimeNanos().ifPresent(condition::setCtimeNanos);
    }
    start.ifPresent(inode -> file.setBase(inode.inode()));
    if (names.isEmpty()) {
      start.ifPresent(inode -> file.setHandle(inode.handle()));
    }
    return file.build();
  }

  /// Returns the lossless form that [#parse] accepts.
  public String text() {
    String text = format(start.map(StartInode::text));
    return isPinned() ? text + PIN + pin.text() : text;
  }

  @Override
  public String toString() {
    return format(start.map(StartInode::toString));
  }

  private String format(Optional<String> from) {
    StringBuilder text = new StringBuilder("/").append(namespace);
    from.ifPresent(inode -> text.append('/').append(inode));
    names.forEach(name -> text.append('/').append(name));
    return text.toString();
  }
}
