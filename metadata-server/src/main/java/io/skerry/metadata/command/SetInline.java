package io.skerry.metadata.command;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Says which files of a namespace the metadata group keeps itself from now on. What is there stays
/// where it is. Outcome: its id.
///
/// @param bytes of the largest; 0 for none
public record SetInline(Caller caller, String name, int bytes) implements Command {
  /// Measured: docs/adr/0041-inline-files.md.
  public static final int BYTES_DEFAULT = 4 << 10;

  /// Larger contents would hold up everybody else's changes on their way through the log.
  public static final int BYTES_MAX = 64 << 10;

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    int bytesMax = checked(bytes);
    Namespace changed = Namespaces.named(state, name).withInlineBytes(bytesMax);
    SiteRules.requireKept(state, changed.policy());
    return Namespaces.change(state, changed);
  }

  static int checked(int bytes) throws RejectedException {
    if (bytes < 0 || bytes > BYTES_MAX) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          "Files of 0 to " + BYTES_MAX + " bytes are kept with the metadata, not " + bytes);
    }
    return bytes;
  }
}
