package io.skerry.metadata.rules.cluster;

import io.skerry.metadata.model.keys.ActiveMasterKey;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;

/// Ensures that all secrets in the root group are wrapped by the same master key.
public final class MasterKeys {
  private MasterKeys() {}

  public static int version(StateReader state) {
    return state
        .get(ActiveMasterKey.singletonKey())
        .map(ActiveMasterKey::version)
        .orElse(ActiveMasterKey.INITIAL_VERSION);
  }

  /// Fails with RETRY if the key was wrapped before a rotation, which therefore did not rewrap it.
  public static void requireCurrent(StateReader state, WrappedKey key) throws RejectedException {
    if (key.version() != version(state)) {
      throw new RejectedException(ErrorCode.RETRY, "The master key changed during the request");
    }
  }
}
