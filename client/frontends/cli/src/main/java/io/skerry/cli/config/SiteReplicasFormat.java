package io.skerry.cli.config;

import io.skerry.cli.shell.CommandException;
import io.skerry.proto.types.SiteReplicas;

/// Parses per-site replica counts such as `berlin=2,paris=1`.
public final class SiteReplicasFormat {
  private SiteReplicasFormat() {}

  /// Parses the list, reporting malformed text as a usage error.
  public static SiteReplicas parse(String text) {
    try {
      return SiteReplicas.parse(text);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }
}
