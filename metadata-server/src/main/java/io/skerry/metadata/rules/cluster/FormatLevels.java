package io.skerry.metadata.rules.cluster;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FormatLevel;

/// Guards features whose rows an older server would misread.
public final class FormatLevels {
  private FormatLevels() {}

  /// Fails unless namespaces, users and user groups may be deleted.
  public static void requireDeletion(StateReader state) throws RejectedException {
    if (state.clusterIdentity().formatLevel() < FormatLevel.DELETION) {
      throw notPermitted("Deletion needs a newer format; run: skerry upgrade --finalize");
    }
  }
}
