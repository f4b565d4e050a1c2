package io.skerry.metadata.rules.cluster;

import io.skerry.metadata.model.ActiveMasterKey;
import io.skerry.metadata.model.WrappedKey;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;

/// The rule that everything in group 0 is wrapped by the same master key.
public final class MasterKeys {
  private MasterKeys() {}

  public static int version(StateReader state) {
    return state
        .get(ActiveMasterKey.only())
        .map(ActiveMasterKey::version)
        .orElse(ActiveMasterKey.FIRST);
  }

  /// Refuses what was wrapped before a rotation, which has not seen it.
  public static void require(StateReader state, WrappedKey key) throws RejectedException {
    if (key.version() != version(state)) {
      throw new RejectedException(ErrorCode.RETRY, "The cluster has got another master key");
    }
  }
}
