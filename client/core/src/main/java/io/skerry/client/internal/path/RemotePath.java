package io.skerry.client.internal.path;

import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// An absolute path, checked: the namespace and the names below its root, or below an inode. The
/// root of all namespaces, "/", has an empty namespace.
///
/// @param start empty: the root of the namespace
public record RemotePath(
    String namespace, List<String> names, Optional<StartInode> start, Pin pin) {
  /// Between the last name and what is expected of it; no name has a NUL. By the number, a name
  /// that a program got from a stranger does not pass for a pin.
  private static final String PIN = "\0=" + ThreadLocalRandom.current().nextLong() + '=';

  /// What is expected of the last name: the inode that it stands for, and that of its directory. 0
  /// is any.
  public record Pin(long inode, long directory) {
    static final Pin NONE = new Pin(0, 0);
  }

  public RemotePath {
    names = List.copyOf(names);
  }

  /// One whose last name may stand for anything.
  public RemotePath(String namespace, List<String> names, Optional<StartInode> start) {
    this(namespace, names, start, Pin.NONE);
  }

  /// One from the root of its namespace.
  public RemotePath(String namespace, List<String> names) {
    this(namespace, names, Optional.empty());
  }

  /// Reads "/namespace/a/b", or what {@link #text} has written; doubled and trailing slashes and
  /// "." mean nothing.
  public static RemotePath parse(String text) throws SkerryException {
    int pin = text.indexOf(PIN);
    if (pin < 0) {
      return parseNames(text);
    }
    try {
      int comma = text.indexOf(',', pin);
      long inode = Long.parseLong(text.substring(pin + PIN.length(), comma));
      long directory = Long.parseLong(text.substring(comma + 1));
      return parseNames(text.substring(0, pin)).with(new Pin(inode, directory));
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      throw refused(printable(text.substring(0, pin)), "nothing may be added to a pinned path");
    }
  }

  private static RemotePath parseNames(String text) throws SkerryException {
    if (!text.startsWith("/")) {
      throw refused(text, "a path begins with /namespace");
    }
    List<String> parts = new ArrayList<>();
    Optional<StartInode> start = Optional.empty();
    for (String part : text.split("/", -1)) {
      if (parts.size() == 1 && start.isEmpty() && StartInode.is(part)) {
        start =
            Optional.of(
                StartInode.parse(part).orElseThrow(() -> refused(printable(text), "no inode")));
        continue;
      }
      if (part.isEmpty() || part.equals(".")) {
        continue;
      }
      if (part.equals("..")) {
        throw refused(text, "'..' is not allowed in a path");
      }
      Optional<ErrorCode> problem = Name.problem(part);
      if (problem.isPresent() && problem.get() == ErrorCode.NAME_TOO_LONG) {
        throw SkerryException.of(ErrorCode.NAME_TOO_LONG, text);
      }
      if (problem.isPresent()) {
        throw refused(printable(text), "a name is not valid UTF-8 or contains NUL");
      }
      parts.add(part);
    }
    return parts.isEmpty()
        ? new RemotePath("", parts)
        : new RemotePath(parts.get(0), parts.subList(1, parts.size()), start);
  }

  /// What an inode of this namespace has below it, whatever leads there.
  public RemotePath from(StartInode inode) {
    return new RemotePath(namespace, List.of(), Optional.of(inode));
  }

  /// The same while its last name stands for this inode.
  public RemotePath expecting(long inode) throws SkerryException {
    return with(new Pin(inode, 0));
  }

  /// The same while the names before the last lead to this inode.
  public RemotePath expectingDirectory(long inode) throws SkerryException {
    return with(new Pin(0, inode));
  }

  private RemotePath with(Pin expected) throws SkerryException {
    if (names.isEmpty() || Math.max(expected.inode(), expected.directory()) <= 0) {
      throw refused(toString(), "pinning takes a name in a namespace and the number of an inode");
    }
    return new RemotePath(namespace, names, start, expected);
  }

  /// Whether anything is expected of its last name.
  public boolean pinned() {
    return !pin.equals(Pin.NONE);
  }

  private static SkerryException refused(String path, String reason) {
    return new SkerryException(ErrorCode.INVALID_ARGUMENT, path, path + ": " + reason);
  }

  private static String printable(String text) {
    StringBuilder safe = new StringBuilder();
    text.codePoints()
        .map(
            c -> c == 0 || (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE) ? '?' : c)
        .forEach(safe::appendCodePoint);
    return safe.toString();
  }

  /// Whether this is "/", which holds the namespaces.
  public boolean isTop() {
    return namespace.isEmpty();
  }

  /// Whether this is the root of a namespace.
  public boolean isNamespaceRoot() {
    return !isTop() && names.isEmpty() && start.isEmpty();
  }

  /// The path of the directory that holds this; "/" holds itself.
  public RemotePath parent() {
    return names.isEmpty()
        ? new RemotePath("", List.of())
        : new RemotePath(namespace, names.subList(0, names.size() - 1), start);
  }

  /// Last name; of a namespace root the namespace, of "/" empty.
  public String name() {
    return names.isEmpty() && start.isPresent()
        ? ""
        : names.isEmpty() ? namespace : names.get(names.size() - 1);
  }

  public RemotePath child(String name) {
    if (isTop()) {
      return new RemotePath(name, List.of());
    }
    List<String> longer = new ArrayList<>(names);
    longer.add(name);
    return new RemotePath(namespace, longer, start);
  }

  public FileRef reference() {
    return reference(LinkPolicy.KEEP);
  }

  /// The inode that it names by number, and nothing below it.
  public Optional<Long> numbered() {
    return names.isEmpty() ? start.map(StartInode::inode) : Optional.empty();
  }

  /// The file as requests name it.
  public FileRef reference(LinkPolicy links) {
    FileRef.Builder file =
        FileRef.newBuilder()
            .setNamespace(namespace)
            .addAllNames(names)
            .setExpected(pin.inode())
            .setExpectedDirectory(pin.directory())
            .setFollow(links == LinkPolicy.FOLLOW && !pinned());
    start.ifPresent(inode -> file.setBase(inode.inode()));
    if (names.isEmpty()) {
      start.ifPresent(inode -> file.setHandle(inode.handle()));
    }
    return file.build();
  }

  /// As {@link #parse} reads it.
  public String text() {
    String text = written(start.map(StartInode::text));
    return pinned() ? text + PIN + pin.inode() + ',' + pin.directory() : text;
  }

  @Override
  public String toString() {
    return written(start.map(StartInode::toString));
  }

  private String written(Optional<String> from) {
    StringBuilder text = new StringBuilder("/").append(namespace);
    from.ifPresent(inode -> text.append('/').append(inode));
    names.forEach(name -> text.append('/').append(name));
    return text.toString();
  }
}
