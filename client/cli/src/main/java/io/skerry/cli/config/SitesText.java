package io.skerry.cli.config;

import io.skerry.cli.shell.Failure;
import io.skerry.proto.types.SiteCopies;

/// Copies at sites as a person writes them: `berlin=2,paris=1`.
public final class SitesText {
  private SitesText() {}

  /// @throws Failure of usage if the text is no such list
  public static SiteCopies parse(String text) {
    try {
      return SiteCopies.parse(text);
    } catch (IllegalArgumentException e) {
      throw Failure.usage(String.valueOf(e.getMessage()));
    }
  }
}
