package io.skerry.metadata.rules.cluster;

import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.state.Overlay;

/// Increments the root group's cluster map version, which causes the data groups to import the map.
public final class MapVersions {
  private MapVersions() {}

  public static void bump(Overlay state) {
    long version = state.mapVersion();
    state.put(new MapVersion(version + 1));
  }
}
