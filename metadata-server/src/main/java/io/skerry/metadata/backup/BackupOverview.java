package io.skerry.metadata.backup;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.proto.types.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The rows of a backup's root group that decide how it is restored from an external store.
///
/// @param store the store that the backup was written to
public record BackupOverview(
    ExternalStore store, List<Peer> peers, List<Node> nodes, List<Namespace> namespaces) {
  public BackupOverview {
    peers = List.copyOf(peers);
    nodes = List.copyOf(nodes);
    namespaces = List.copyOf(namespaces);
  }

  /// Reads a backup up to the end of its root group.
  ///
  /// @throws IOException with a user-facing message, if the backup is corrupt
  public static BackupOverview read(BackupFile backup) throws IOException {
    Set<Table> wanted =
        EnumSet.of(Table.BACKUP, Table.EXTERNAL_STORE, Table.PEER, Table.NODE, Table.NAMESPACE);
    List<Row> rows = new ArrayList<>();
    for (var next = backup.next(); next.isPresent(); next = backup.next()) {
      if (next.get().identity().group() == 0) {
        for (EncodedChange change : next.get().changes()) {
          if (wanted.contains(change.table())) {
            rows.add(BackupFile.decode(change));
          }
        }
      } else if (!rows.isEmpty()) {
        break;
      }
    }
    ExternalStore store =
        select(rows, Backup.class).stream()
            .filter(it -> it.id() == backup.header().id())
            .flatMap(own ->
                select(rows, ExternalStore.class).stream().filter(it -> it.id() == own.store()))
            .findFirst()
            .orElseThrow(() -> new IOException("the backup contains no file data"));
    return new BackupOverview(
        store, select(rows, Peer.class), select(rows, Node.class), select(rows, Namespace.class));
  }

  private static <R extends Row> List<R> select(List<Row> rows, Class<R> type) {
    return rows.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /// Returns the first name such as `s1` or `w1` that a new node can take. An old node's
  /// certificate stays valid if its name is reused. This is allowed only for the nodes of a
  /// standalone server, which are lost with it, and only if none of their certificates was revoked.
  public String reusableName(Role role) {
    Set<String> reserved = new HashSet<>();
    boolean standalone =
        nodes.stream().filter(it -> it.role() == Role.STORAGE && !it.isRemoved()).count() == 1;
    peers.forEach(peer -> reserved.add(peer.name()));
    nodes.stream()
        .filter(node ->
            !standalone || node.role() != role || node.isRemoved() || node.revokedAtMillis() != 0)
        .forEach(node -> reserved.add(node.name()));
    return Stream.iterate(1, number -> number + 1)
        .map(number -> role.label().substring(0, 1) + number)
        .filter(name -> !reserved.contains(name))
        .findFirst()
        .orElseThrow();
  }
}
