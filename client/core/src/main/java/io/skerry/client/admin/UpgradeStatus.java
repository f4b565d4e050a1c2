package io.skerry.client.admin;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// How far an upgrade is.
///
/// @param formatLevel of the cluster: servers that support less cannot take part
/// @param supported the highest level of every server, by `ROLE/NAME`; 0 if it does not answer
public record UpgradeStatus(int formatLevel, Map<String, Integer> supported) {
  public UpgradeStatus {
    supported = Collections.unmodifiableMap(new TreeMap<>(supported));
  }

  /// The highest level that any server supports.
  public int newest() {
    return supported.values().stream().reduce(formatLevel, Math::max);
  }

  /// Servers that support less than that, or do not answer.
  public List<String> behind() {
    int newest = newest();
    return supported.entrySet().stream()
        .filter(server -> server.getValue() < newest)
        .map(Map.Entry::getKey)
        .toList();
  }
}
