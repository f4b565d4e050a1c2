package io.skerry.metadata.model.mirror;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The policy that a side of a two-way link last received, with this cluster's IDs. Stored in the
/// root group.
public record PeerPolicy(int namespace, String link, MirroredPolicy policy) implements Row {
  public static RowKey<PeerPolicy> key(int namespace, String link) {
    return new KeyBytes()
        .int32(namespace)
        .raw(link.getBytes(StandardCharsets.UTF_8))
        .key(Table.PEER_POLICY);
  }

  public static RowRange<PeerPolicy> of(int namespace) {
    return new KeyBytes().int32(namespace).range(Table.PEER_POLICY);
  }

  /// Returns the stored policy, or [MirroredPolicy#INITIAL].
  public static MirroredPolicy orInitial(Optional<PeerPolicy> row) {
    return row.map(PeerPolicy::policy).orElse(MirroredPolicy.INITIAL);
  }

  @Override
  public RowKey<PeerPolicy> key() {
    return key(namespace, link);
  }
}
