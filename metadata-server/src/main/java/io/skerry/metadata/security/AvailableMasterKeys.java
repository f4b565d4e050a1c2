package io.skerry.metadata.security;

import java.util.List;

/// A metadata server's report of the master keys available to it.
///
/// @param keyNames the names of the keys in its key store, newest last
/// @param version the latest master key version that the server has durably recorded
/// @param problem the most recent error in using a key, or empty if there was none
/// @param macVersion the newest MAC secret that the server has loaded; storage nodes report only
///   this
public record AvailableMasterKeys(
    List<String> keyNames, int version, String problem, int macVersion) {
  /// Placeholder for a server that has not reported yet.
  public static final AvailableMasterKeys UNKNOWN = new AvailableMasterKeys(List.of(), 0, "", 0);

  public AvailableMasterKeys {
    keyNames = List.copyOf(keyNames);
  }
}
