package io.skerry.cli.config;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Interprets cluster paths as the shell and the kernel interpret local ones. A path without a
/// pattern, `.`, `..` or a trailing slash costs no request. Thread-safe.
public final class Operands {
  /// The errors which show that a path refers to no file.
  private static final Set<ErrorCode> ABSENT =
      Set.of(
          ErrorCode.NOT_FOUND,
          ErrorCode.NOT_A_DIRECTORY,
          ErrorCode.SYMBOLIC_LINK_LOOP,
          ErrorCode.CROSS_NAMESPACE);

  private static final int SEARCH = 1;

  private Operands() {}

  /// Collects the results of [#glob], for a command that creates names which might match.
  public static List<RemotePath> matches(FileSystem files, List<RemotePath> operands)
      throws IOException {
    List<RemotePath> paths = new ArrayList<>();
    for (RemotePath operand : operands) {
      glob(files, operand, paths::add);
    }
    return paths;
  }

  /// Returns the result of [#glob], passed through [#resolve], for a command that takes one path.
  ///
  /// @throws CommandException if a pattern has several matches
  public static RemotePath single(FileSystem files, RemotePath operand) throws IOException {
    List<RemotePath> paths = new ArrayList<>();
    glob(files, operand, match -> paths.add(match) && paths.size() < 2);
    if (paths.size() > 1) {
      throw CommandException.of(operand + ": matches more than one path");
    }
    return resolve(files, paths.getFirst());
  }

  /// Streams the unresolved paths that match a pattern, in byte order of each component. A name
  /// that exists literally is not a pattern, and a leading dot must be matched explicitly. As in
  /// the shell, unreadable directories have no matches, and an operand without any yields itself.
  ///
  /// @param consumer returns false to stop the expansion
  public static void glob(FileSystem files, RemotePath operand, Predicate<RemotePath> consumer)
      throws IOException {
    Expansion expansion = new Expansion(files, operand, consumer);
    if (Glob.isPattern(operand.path())) {
      expansion.visit(new RemotePath(operand.cluster(), List.of(), false), false);
    }
    if (!expansion.matched) {
      expansion.emit(operand);
    }
  }

  /// Looks up `.` and `..`, so that the library accepts the result's path. A trailing slash follows
  /// a final symbolic link. The last name need not exist. [RemotePath#name] and
  /// [RemotePath#trailingSlash] are unchanged.
  ///
  /// @throws SkerryException NOT_A_DIRECTORY if a slash follows anything but a directory; NOT_FOUND
  ///   if it follows a dangling link, or if `.` or `..` follows a missing name
  public static RemotePath resolve(FileSystem files, RemotePath operand) throws IOException {
    RemotePath path = new RemotePath(operand.cluster(), List.of(), false);
    try {
      for (String name : operand.names()) {
        if (RemotePath.isDots(name)) {
          path = directory(files, path);
          if (!path.isRoot()) {
            files.access(path.path(), SEARCH);
          }
          path = name.equals(".") ? path : real(files, path).parent();
        } else {
          path = path.child(name);
        }
      }
      if (operand.trailingSlash() && !path.isRoot() && files.exists(path.path())) {
        path = directory(files, path);
      }
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND || e.errorCode() == ErrorCode.NOT_A_DIRECTORY) {
        throw SkerryException.of(e.errorCode(), operand + (operand.trailingSlash() ? "/" : ""));
      }
      throw e;
    }
    return new RemotePath(operand.cluster(), path.names(), operand.trailingSlash(), operand.name());
  }

  /// Like [#resolve], but never follows a final link, as `rename(2)` and `mkdir(2)` do not. The
  /// caller decides what a trailing slash means.
  public static RemotePath resolveEntry(FileSystem files, RemotePath operand) throws IOException {
    return resolve(files, operand.withTrailingSlash(false))
        .withTrailingSlash(operand.trailingSlash());
  }

  /// Returns the path of an existing file without links, `.` or `..`, like `realpath -e`.
  public static String realPath(FileSystem files, String path) throws IOException {
    return real(files, resolve(files, RemotePath.parse(path))).path();
  }

  /// Returns the real path of a resolved path's directory, followed by its last component. Two
  /// paths name the same directory entry if the results are equal.
  public static String entryPath(FileSystem files, RemotePath path) throws IOException {
    return path.isRoot() ? "/" : real(files, path.parent()).child(path.names().getLast()).path();
  }

  /// Returns whether following `path` ends at the directory entry of the resolved path `entry`.
  public static boolean leadsTo(FileSystem files, RemotePath path, RemotePath entry)
      throws IOException {
    try {
      return real(files, resolve(files, path)).path().equals(entryPath(files, entry));
    } catch (SkerryException e) {
      if (isUnreachable(e)) {
        return false;
      }
      throw e;
    }
  }

  private static boolean isUnreachable(SkerryException e) {
    return ABSENT.contains(e.errorCode())
        || e.errorCode() == ErrorCode.PERMISSION_DENIED
        || e.errorCode() == ErrorCode.NAME_TOO_LONG;
  }

  /// Follows a final link of a resolved path, and returns a status whose path can be pinned.
  public static FileStatus referent(FileSystem files, RemotePath path) throws IOException {
    FileStatus status = files.stat(path.path());
    return status.isSymbolicLink() ? files.stat(real(files, path).path()) : status;
  }

  /// Returns the attributes of a resolved path, or empty if it refers to no file.
  public static Optional<FileStatus> find(FileSystem files, RemotePath path, LinkPolicy links)
      throws SkerryException {
    try {
      return Optional.of(files.stat(path.path(), links));
    } catch (SkerryException e) {
      if (ABSENT.contains(e.errorCode())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /// Returns a path of the same directory whose last component is not a link.
  private static RemotePath directory(FileSystem files, RemotePath path) throws IOException {
    if (files.stat(path.path()).isDirectory()) {
      return path;
    }
    if (!files.stat(path.path(), LinkPolicy.FOLLOW).isDirectory()) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, path.path());
    }
    return real(files, path);
  }

  private static RemotePath real(FileSystem files, RemotePath path) throws IOException {
    return new RemotePath(
        path.cluster(),
        Stream.of(files.realPath(path.path()).split("/")).filter(it -> !it.isEmpty()).toList(),
        false);
  }

  /// A depth-first expansion that holds one page of a listing per component.
  private static final class Expansion {
    private final FileSystem files;
    private final RemotePath operand;
    private final Predicate<RemotePath> consumer;
    private boolean matched;
    private boolean stopped;

    Expansion(FileSystem files, RemotePath operand, Predicate<RemotePath> consumer) {
      this.files = files;
      this.operand = operand;
      this.consumer = consumer;
    }

    void emit(RemotePath path) {
      matched = true;
      stopped = !consumer.test(path);
    }

    /// @param listed whether `prefix` comes from a listing, and is therefore known to exist
    void visit(RemotePath prefix, boolean listed) throws IOException {
      try {
        if (prefix.names().size() < operand.names().size()) {
          descend(prefix, operand.names().get(prefix.names().size()));
          return;
        }
        RemotePath path = prefix.withTrailingSlash(operand.trailingSlash());
        if ((listed && !path.trailingSlash()) || exists(path)) {
          emit(path);
        }
      } catch (SkerryException e) {
        if (!isUnreachable(e)) {
          throw e;
        }
      } catch (UncheckedIOException e) {
        throw FailureReason.cause(e);
      }
    }

    private void descend(RemotePath directory, String name) throws IOException {
      // No namespace has a name that looks like a pattern.
      if (!Glob.isPattern(name) || (!directory.isRoot() && exists(directory.child(name)))) {
        visit(directory.child(name), false);
        return;
      }
      Glob glob = new Glob(name);
      boolean last =
          directory.names().size() + 1 == operand.names().size() && !operand.trailingSlash();
      for (FileStatus entry : files.listNames(resolve(files, directory).path())) {
        if ((last || entry.isDirectory() || entry.isSymbolicLink())
            && glob.matchesVisible(entry.name())) {
          visit(directory.child(entry.name()), true);
        }
        if (stopped) {
          return;
        }
      }
    }

    private boolean exists(RemotePath path) throws IOException {
      return files.exists(resolve(files, path).path());
    }
  }
}
