package io.skerry.console.files;

import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Call;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// An absolute path from the browser. It is never normalized, so that an operation affects exactly
/// the entry that the user saw.
///
/// @param names the namespace, followed by the components below its root
record ClusterPath(List<String> names) {
  ClusterPath {
    for (String name : names) {
      if (Name.validate(name).isPresent()) {
        throw ApiException.badRequest(
            "A name must have 1 to 255 bytes, cannot contain a slash or NUL, and cannot be \".\" or"
                + " \"..\"");
      }
    }
  }

  static ClusterPath parse(String text) {
    if (!text.startsWith("/")) {
      throw ApiException.badRequest("A path must start with /NAMESPACE");
    }
    return new ClusterPath(List.of(text.substring(1).split("/", -1)));
  }

  /// Parses the query parameter `path`.
  static ClusterPath of(Call call) {
    return parse(call.query("path"));
  }

  String text() {
    return "/" + String.join("/", names);
  }

  String namespace() {
    return names.getFirst();
  }

  ClusterPath parent() {
    return new ClusterPath(names.subList(0, names.size() - 1));
  }

  ClusterPath child(String name) {
    return new ClusterPath(Stream.concat(names.stream(), Stream.of(name)).toList());
  }

  void requireBelowRoot() {
    if (names.size() < 2) {
      throw ApiException.badRequest("A namespace cannot be moved or copied; select its contents");
    }
  }

  /// Returns the entry at this path, unless it is another one than the user saw.
  FileStatus requireInode(FileSystem files, String inode) throws SkerryException {
    FileStatus status = files.stat(text());
    if (!Long.toString(status.inode()).equals(inode)) {
      throw changed(text(), "another entry has taken this name");
    }
    return status;
  }

  /// Returns the failure for a request that is based on an outdated page.
  static SkerryException changed(String path, String reason) {
    return SkerryException.of(
        ErrorCode.VERSION_CONFLICT, path, reason + "; refresh the page and try again");
  }

  /// Fetches the current settings of the path's namespace.
  NamespaceStatus settings(Skerry skerry) throws SkerryException {
    return skerry.cluster().namespace(namespace());
  }

  /// Opens a version of the file, or its current content. The caller must close the reader.
  FileReader open(FileSystem files, Optional<String> version) throws SkerryException {
    return version.isPresent()
        ? files.versions().open(text(), version.get())
        : files.openWithLease(text());
  }
}
