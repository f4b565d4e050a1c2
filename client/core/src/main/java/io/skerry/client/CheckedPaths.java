package io.skerry.client;

import io.skerry.client.metadata.RemotePath;
import io.skerry.proto.types.ErrorCode;

/// Parses the paths of calls that do not apply to the list of namespaces, or to their roots.
final class CheckedPaths {
  private CheckedPaths() {}

  static RemotePath changeable(String path) throws SkerryException {
    RemotePath parsed = settable(path);
    if (parsed.isNamespaceRoot()) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT, path, path + ": is the root of a namespace");
    }
    return parsed;
  }

  static RemotePath settable(String path) throws SkerryException {
    RemotePath parsed = RemotePath.parse(path);
    if (parsed.isTop()) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT, path, path + ": a path begins with /namespace");
    }
    return parsed;
  }
}
