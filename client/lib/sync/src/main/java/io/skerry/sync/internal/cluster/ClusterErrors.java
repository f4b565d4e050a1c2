package io.skerry.sync.internal.cluster;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.sync.OfflineException;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import java.io.IOException;

/// Translates the client library's errors into those of an endpoint.
public final class ClusterErrors {
  private ClusterErrors() {}

  /// Returns whether the entry or one of its ancestors does not exist.
  public static boolean isMissing(SkerryException e) {
    return e.errorCode() == ErrorCode.NOT_FOUND || e.errorCode() == ErrorCode.NOT_A_DIRECTORY;
  }

  /// Translates a failure that concerns the whole tree. The message keeps the cluster path.
  public static IOException ofRoot(SkerryException e) {
    return switch (e.errorCode()) {
      case UNAVAILABLE,
          OUTCOME_UNKNOWN,
          SESSION_LOST,
          NOT_ALLOCATED,
          NOT_LEADER,
          RETRY,
          BUSY,
          MOVED,
          SUSPENDED ->
          new OfflineException(String.valueOf(e.getMessage()), e);
      default -> e;
    };
  }

  /// Translates a failure that concerns one entry.
  public static IOException ofEntry(SkerryException e) {
    return ofRoot(e) instanceof OfflineException offline ? offline : withoutPath(e);
  }

  /// Translates the failure of a call that relies on an earlier observation.
  static IOException ofConditional(String path, SkerryException e) {
    return switch (e.errorCode()) {
      case NOT_FOUND,
          NOT_A_DIRECTORY,
          IS_A_DIRECTORY,
          ALREADY_EXISTS,
          DIRECTORY_NOT_EMPTY,
          SYMBOLIC_LINK_LOOP,
          STALE,
          VERSION_CONFLICT ->
          new StaleEntryException(path);
      default -> ofEntry(e);
    };
  }

  static IOException withoutPath(SkerryException e) {

    return new IOException("cluster: " + e.reason(), e);
  }

  /// Reports a restriction that the user may not make.
  static IOException notOwner(FileStatus file, SkerryException cause) {
    return new IOException(
        "only the owner, %s, can restrict the permissions in the cluster; restore mode %03o"
            .formatted(file.owner(), file.mode() & ClusterTree.PERMISSIONS),
        cause);
  }
}
