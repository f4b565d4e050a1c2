package io.skerry.metadata.model.store;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.namespace.Namespace;

/// An S3 bucket or a directory that holds packs and backups (ADR 0048). Stored in the root group,
/// without credentials.
///
/// @param id never reused for other objects
/// @param url `s3://BUCKET/PREFIX` or `file:PATH`
/// @param endpoint URL of an S3 service other than AWS; otherwise empty
/// @param region empty for the default
/// @param site where the store is; empty if it is at no site of the cluster
/// @param removed whether an administrator has removed it; its name may then be reused
public record ExternalStore(
    int id, String name, String url, String endpoint, String region, String site, boolean removed)
    implements Row {
  public static RowKey<ExternalStore> key(int id) {
    return new KeyBytes().int32(id).key(Table.EXTERNAL_STORE);
  }

  public static RowRange<ExternalStore> all() {
    return RowRange.all(Table.EXTERNAL_STORE);
  }

  /// Returns whether the namespace's site constraint allows the store, or its settings name it.
  public boolean mayHold(Namespace namespace) {
    return namespace.policy().sites().allows(site)
        || namespace.tiering().filter(it -> it.store() == id).isPresent();
  }

  public ExternalStore asRemoved() {
    return new ExternalStore(id, name, url, endpoint, region, site, true);
  }

  @Override
  public RowKey<ExternalStore> key() {
    return key(id);
  }
}
