package io.skerry.client.internal.path;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;

/// Parses paths for operations that do not apply to `/` or to namespace roots.
public final class CheckedPaths {
  private CheckedPaths() {}

  public static RemotePath parseBelowRoot(String path) throws SkerryException {
    RemotePath parsed = parseInNamespace(path);
    if (parsed.isNamespaceRoot()) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT, path, path + ": is the root of a namespace");
    }
    return parsed;
  }

  public static RemotePath parseInNamespace(String path) throws SkerryException {
    RemotePath parsed = RemotePath.parse(path);
    if (parsed.isClusterRoot()) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT, path, path + ": path must start with /NAMESPACE");
    }
    return parsed;
  }
}
