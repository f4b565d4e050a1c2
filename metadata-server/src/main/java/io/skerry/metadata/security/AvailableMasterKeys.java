package io.skerry.metadata.security;

import java.util.List;

/// What a metadata server says of the master keys that it can use.
///
/// @param masters names, as its key store has them, the newest last
/// @param version of the master key that it has heard of, and will know after a restart
/// @param problem why it could not use one of them lately; empty: it could
public record AvailableMasterKeys(List<String> masters, int version, String problem) {
  /// Of a server that has said nothing.
  public static final AvailableMasterKeys UNKNOWN = new AvailableMasterKeys(List.of(), 0, "");

  public AvailableMasterKeys {
    masters = List.copyOf(masters);
  }
}
