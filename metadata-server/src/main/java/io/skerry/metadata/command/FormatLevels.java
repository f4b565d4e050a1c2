package io.skerry.metadata.command;

import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Keeps commands from writing what a server of the cluster may not understand (ADR 0073).
final class FormatLevels {
  private FormatLevels() {}

  /// @param what needs the level, as the subject of a sentence
  static void require(Overlay state, int level, String what) throws RejectedException {
    int now = state.get(ClusterIdentity.only()).orElseThrow().formatLevel();
    if (now < level) {
      throw new RejectedException(
          ErrorCode.NOT_SUPPORTED,
          "%s needs format level %d, and the cluster has %d; see: skerry upgrade"
              .formatted(what, level, now));
    }
  }
}
