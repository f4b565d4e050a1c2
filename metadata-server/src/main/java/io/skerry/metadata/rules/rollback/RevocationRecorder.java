package io.skerry.metadata.rules.rollback;

import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Overlay;

/// Superseded by the withdrawal log; to be deleted together with its one call.
public final class RevocationRecorder {
  private RevocationRecorder() {}

  public static void apply(Overlay state, Caller caller, boolean signOut) {}
}
