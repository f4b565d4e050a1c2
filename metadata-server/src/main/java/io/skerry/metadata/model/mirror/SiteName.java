package io.skerry.metadata.model.mirror;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;

/// The name by which mirror partners and their users know this cluster. Stored in the root group.
public record SiteName(String name) implements Row {
  public static RowKey<SiteName> singletonKey() {
    return new KeyBytes().key(Table.SITE_NAME);
  }

  @Override
  public RowKey<SiteName> key() {
    return singletonKey();
  }
}
