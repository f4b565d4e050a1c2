package io.skerry.metadata.rules.path;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.OptionalLong;

/// The state that an entry must still have for a conditional operation to apply.
///
/// @param version the data version
/// @param ctimeNanos empty if the attributes may have changed
public record Precondition(InodeId inode, long version, OptionalLong ctimeNanos) {
  /// Fails with VERSION_CONFLICT unless the inode matches.
  public void check(Inode found) throws RejectedException {
    if (!found.id().equals(inode) || found.version() != version) {
      throw conflict("its current version is " + found.id() + '-' + found.version());
    }
    if (ctimeNanos.isPresent() && ctimeNanos.getAsLong() != found.times().ctimeNanos()) {
      throw conflict("its attributes have changed");
    }
  }

  static RejectedException missing() {
    return conflict("it was moved or deleted");
  }

  private static RejectedException conflict(String reason) {
    return new RejectedException(ErrorCode.VERSION_CONFLICT, reason);
  }
}
