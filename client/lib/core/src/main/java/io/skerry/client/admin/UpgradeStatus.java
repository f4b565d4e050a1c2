package io.skerry.client.admin;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The progress of a rolling upgrade.
///
/// @param formatLevel the cluster's format level, which every server must support
/// @param supported highest level supported by each server, keyed by `ROLE/NAME`; 0 if it does not
///   respond
/// @param versions the release of each server that responds, such as `0.1.0`, keyed in the same way
public record UpgradeStatus(
    int formatLevel, Map<String, Integer> supported, Map<String, String> versions) {
  public UpgradeStatus {
    supported = Collections.unmodifiableMap(new TreeMap<>(supported));
    versions = Collections.unmodifiableMap(new TreeMap<>(versions));
  }

  /// Returns the highest level that any server supports.
  public int newestLevel() {
    return supported.values().stream().reduce(formatLevel, Math::max);
  }

  /// Returns the servers that do not respond or do not support [#newestLevel].
  public List<String> outdatedServers() {
    int newest = newestLevel();
    return supported.entrySet().stream()
        .filter(server -> server.getValue() < newest)
        .map(Map.Entry::getKey)
        .toList();
  }
}
