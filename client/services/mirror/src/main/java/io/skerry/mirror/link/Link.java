package io.skerry.mirror.link;

import io.skerry.sync.Side;
import java.util.function.Consumer;

/// A service's connections to both sides of a link. Thread-safe.
///
/// @param log receives one line per notable event
public record Link(LinkDirectory directory, LinkSide local, LinkSide remote, Consumer<String> log) {
  public LinkSide on(Side side) {
    return side == Side.LOCAL ? local : remote;
  }

  /// Names a side in conflict copies. Links are usually named after the site that created them.
  public String label(Side side) {
    return directory.name() + (side == Side.LOCAL ? "" : "-peer");
  }

  /// Returns the rows of the last responses. Both sides must have responded.
  public LinkRows rows() {
    return new LinkRows(local.row(), remote.row());
  }
}
