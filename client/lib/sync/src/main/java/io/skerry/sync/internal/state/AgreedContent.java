package io.skerry.sync.internal.state;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Layout;
import java.util.Optional;

/// What is known about the content of a file in the base.
///
/// @param local the layout on the local side; empty if unknown
/// @param remote the layout on the remote side; empty if unknown
/// @param text the content, if it is retained for merges
public record AgreedContent(Layout local, Layout remote, Optional<byte[]> text) {
  /// Nothing is known.
  public static final AgreedContent NONE =
      new AgreedContent(Layout.EMPTY, Layout.EMPTY, Optional.empty());

  /// Returns the layout on one side.
  public Layout on(Side side) {
    return side == Side.LOCAL ? local : remote;
  }

  /// Returns a copy with another layout on one side.
  public AgreedContent with(Side side, Layout layout) {
    return side == Side.LOCAL
        ? new AgreedContent(layout, remote, text)
        : new AgreedContent(local, layout, text);
  }

  /// Returns a copy with another text.
  public AgreedContent withText(Optional<byte[]> newText) {
    return new AgreedContent(local, remote, newText);
  }
}
