package io.skerry.proto.types;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// Where the data of a file, tree or namespace is. Sizes are in bytes, before compression and
/// replication. Immutable.
///
/// @param localBytes data on the cluster's own servers
/// @param externalBytes data that is only in external stores
/// @param storeBytes data with a copy in each store, whether or not it is also local, by store name
public record DataLocation(long localBytes, long externalBytes, Map<String, Long> storeBytes) {
  /// The location of no data.
  public static final DataLocation EMPTY = new DataLocation(0, 0, Map.of());

  public DataLocation {
    storeBytes = Collections.unmodifiableMap(new TreeMap<>(storeBytes));
  }

  /// Returns the sum of both.
  public DataLocation plus(DataLocation other) {
    Map<String, Long> stores = new TreeMap<>(storeBytes);
    other.storeBytes.forEach((store, bytes) -> stores.merge(store, bytes, Long::sum));
    return new DataLocation(
        localBytes + other.localBytes, externalBytes + other.externalBytes, stores);
  }

  /// Describes the location in one line, such as `local and in store cold`.
  public String summary() {
    if (storeBytes.isEmpty() && externalBytes == 0) {
      return "local only";
    }
    if (!storeBytes.isEmpty()
        && (localBytes == 0 || externalBytes == 0)
        && storeBytes.values().stream().allMatch(it -> it == localBytes + externalBytes)) {
      return (localBytes == 0 ? "only in store " : "local and in store ")
          + String.join(" and store ", storeBytes.keySet());
    }
    StringBuilder text = new StringBuilder(Units.formatRoundedSize(localBytes) + " local");
    if (externalBytes > 0) {
      text.append(", ").append(Units.formatRoundedSize(externalBytes)).append(" not local");
    }
    storeBytes.forEach((store, bytes) ->
        text.append("; store %s has %s".formatted(store, Units.formatRoundedSize(bytes))));
    return text.toString();
  }
}
