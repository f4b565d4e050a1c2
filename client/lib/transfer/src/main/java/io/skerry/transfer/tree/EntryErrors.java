package io.skerry.transfer.tree;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;

/// Decides whether a traversal can continue after an error.
public final class EntryErrors {
  private static final Set<ErrorCode> PER_ENTRY_ERRORS =
      EnumSet.of(
          ErrorCode.NOT_FOUND,
          ErrorCode.NAME_TOO_LONG,
          ErrorCode.STALE,
          ErrorCode.NOT_A_DIRECTORY,
          ErrorCode.IS_A_DIRECTORY,
          ErrorCode.SYMBOLIC_LINK_LOOP,
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.NOT_PERMITTED,
          ErrorCode.VERSION_CONFLICT,
          ErrorCode.CHECKSUM_MISMATCH,
          ErrorCode.CHUNK_NOT_FOUND,
          ErrorCode.KEY_DESTROYED);

  private EntryErrors() {}

  /// Returns false for an error that would recur for other entries, such as an outage.
  public static boolean affectsOnlyOneEntry(IOException failure) {
    return failure instanceof SkerryException remote
        && PER_ENTRY_ERRORS.contains(remote.errorCode());
  }
}
