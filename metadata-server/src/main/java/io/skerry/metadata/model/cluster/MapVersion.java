package io.skerry.metadata.model.cluster;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;

/// The version of the cluster map (nodes and placement groups) that this metadata group has
/// applied.
public record MapVersion(long version) implements Row {

  public static RowKey<MapVersion> singletonKey() {
    return new RowKey<>(Table.MAP_VERSION, new byte[0]);
  }

  @Override
  public RowKey<MapVersion> key() {
    return singletonKey();
  }
}
