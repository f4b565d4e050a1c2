package io.skerry.mirror;

import io.skerry.sync.Side;
import java.util.function.Consumer;

/// A service's connections to both sides of a link. Thread-safe.
///
/// @param log receives one line per notable event
record Link(LinkDirectory directory, LinkSide local, LinkSide remote, Consumer<String> log) {
  LinkSide on(Side side) {
    return side == Side.LOCAL ? local : remote;
  }

  /// Names a side in conflict copies. Links are usually named after the site that created them.
  String label(Side side) {
    return directory.name() + (side == Side.LOCAL ? "" : "-peer");
  }

  /// Returns the rows of the last responses. Both sides must have responded.
  LinkRows rows() {
    return new LinkRows(local.row(), remote.row());
  }
}
