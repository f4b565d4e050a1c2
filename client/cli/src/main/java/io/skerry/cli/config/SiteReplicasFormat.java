package io.skerry.cli.config;

import io.skerry.cli.shell.CommandException;
import io.skerry.proto.types.SiteReplicas;

/// Copies at sites as a person writes them: `berlin=2,paris=1`.
public final class SiteReplicasFormat {
  private SiteReplicasFormat() {}

  /// @throws Failure of usage if the text is no such list
  public static SiteReplicas parse(String text) {
    try {
      return SiteReplicas.parse(text);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }
}
