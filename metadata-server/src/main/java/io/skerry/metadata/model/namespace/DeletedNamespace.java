package io.skerry.metadata.model.namespace;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.util.List;

/// The permanent record of a deleted namespace (ADR 0041). The namespace's data group writes it,
/// the root group copies it, and the other data groups import it.
///
/// @param lastObjectId the highest inode number, file key ID or generation that the namespace
///   issued
public record DeletedNamespace(int id, String name, long lastObjectId) implements Row {
  /// The counters of the IDs that clients combine with a namespace's name.
  public static final List<Counter.Kind> OBJECT_IDS =
      List.of(Counter.Kind.INODE, Counter.Kind.FILE_KEY, Counter.Kind.GENERATION);

  public static RowKey<DeletedNamespace> key(int id) {
    return new KeyBytes().int32(id).key(Table.DELETED_NAMESPACE);
  }

  public static RowRange<DeletedNamespace> all() {
    return RowRange.all(Table.DELETED_NAMESPACE);
  }

  @Override
  public RowKey<DeletedNamespace> key() {
    return key(id);
  }
}
