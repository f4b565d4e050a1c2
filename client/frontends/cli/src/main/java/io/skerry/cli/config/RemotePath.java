package io.skerry.cli.config;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.RawArguments;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A validated cluster path: `/namespace/a/b` or `skerry://cluster/namespace/a/b`. The components
/// `.` and `..` are kept until [Operands#resolve] looks them up.
///
/// @param cluster the cluster name, if the path was a URI
/// @param names the components, starting with the namespace; empty for `/`
/// @param trailingSlash whether the path ended with a slash
/// @param name the last component as typed, even after resolution; empty for `/`
public record RemotePath(
    Optional<String> cluster, List<String> names, boolean trailingSlash, String name) {
  private static final String SCHEME = "skerry://";
  private static final int MAX_BYTES = 4096;

  public RemotePath {
    names = List.copyOf(names);
  }

  /// Creates a path whose name is its last component.
  public RemotePath(Optional<String> cluster, List<String> names, boolean trailingSlash) {
    this(cluster, names, trailingSlash, names.isEmpty() ? "" : names.getLast());
  }

  /// Parses a command-line argument.
  ///
  /// @throws CommandException if the path is invalid
  public static RemotePath parse(String text) {
    if (text.isEmpty()) {
      throw CommandException.of("'': No such file or directory");
    }
    RawArguments.requireUtf8(text);
    if (text.startsWith(SCHEME)) {
      int slash = text.indexOf('/', SCHEME.length());
      String cluster = text.substring(SCHEME.length(), slash < 0 ? text.length() : slash);
      if (cluster.isEmpty()) {
        throw CommandException.usage(
            text + ": missing cluster name; expected skerry://CLUSTER/NAMESPACE/PATH");
      }
      return of(Optional.of(cluster), text, slash < 0 ? "/" : text.substring(slash));
    }
    if (text.matches("[A-Za-z][A-Za-z0-9+.-]*://.*")) {
      String scheme = text.substring(0, text.indexOf(':'));
      throw CommandException.usage(text + ": unknown scheme \"" + scheme + "\" (use skerry://)");
    }
    if (!text.startsWith("/")) {
      throw CommandException.usage(text + ": not a cluster path; expected /NAMESPACE/PATH");
    }
    return of(Optional.empty(), text, text);
  }

  private static RemotePath of(Optional<String> cluster, String argument, String path) {
    if (path.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
      throw CommandException.of(
          path.substring(0, 32) + "...: path longer than " + MAX_BYTES + " bytes");
    }
    List<String> names = List.of(path.split("/")).stream().filter(n -> !n.isEmpty()).toList();
    for (String name : names) {
      validateName(argument, name);
    }
    return new RemotePath(cluster, names, path.endsWith("/"));
  }

  private static void validateName(String argument, String name) {
    Optional<ErrorCode> problem = isDots(name) ? Optional.empty() : Name.validate(name);
    if (problem.isPresent()) {
      throw CommandException.of(argument + ": " + problem.get().text());
    }
  }

  /// Returns whether this is `/`, the parent of all namespaces.
  public boolean isRoot() {
    return names.isEmpty();
  }

  public boolean isNamespaceRoot() {
    return names.size() == 1;
  }

  /// Returns the absolute path without the cluster, as the client library expects it.
  public String path() {
    return '/' + String.join("/", names);
  }

  /// Returns whether the last component was typed as `.` or `..`.
  public boolean endsWithDots() {
    return isDots(name);
  }

  static boolean isDots(String name) {
    return name.equals(".") || name.equals("..");
  }

  /// Returns this path without its last component. The parent of `/` is `/`.
  public RemotePath parent() {
    return new RemotePath(cluster, names.subList(0, Math.max(0, names.size() - 1)), false);
  }

  /// Returns this path with or without a trailing slash.
  public RemotePath withTrailingSlash(boolean slash) {
    return new RemotePath(cluster, names, slash, name);
  }

  /// Returns the path of an entry in this directory.
  public RemotePath child(String name) {
    List<String> childNames = new ArrayList<>(names);
    childNames.add(name);
    return new RemotePath(cluster, childNames, false);
  }

  @Override
  public String toString() {
    return path();
  }
}
