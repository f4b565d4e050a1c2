package io.skerry.cli.admin;

import io.skerry.client.ContentLocation;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Summarizes how unavailable storage nodes affect a file.
///
/// @param down names of the nodes that store part of the file and are down
/// @param bytes number of bytes stored only on those nodes
record FileReplicas(Set<String> down, long bytes) {
  static final FileReplicas NONE = new FileReplicas(Set.of(), 0);

  static FileReplicas of(List<ContentLocation> locations, List<ClusterDescription.Node> nodes) {
    Set<String> up =
        nodes.stream()
            .filter(node -> node.role() == Role.STORAGE && node.isUp())
            .map(ClusterDescription.Node::name)
            .collect(Collectors.toSet());
    Set<String> down = new TreeSet<>();
    long bytes = 0;
    for (ContentLocation location : locations) {
      List<String> unavailable =
          location.nodes().stream()
              .map(ContentLocation.StorageNode::name)
              .filter(name -> !up.contains(name))
              .toList();
      down.addAll(unavailable);
      bytes +=
          !unavailable.isEmpty() && unavailable.size() == location.nodes().size()
              ? location.length()
              : 0;
    }
    return new FileReplicas(down, bytes);
  }

  /// Returns a warning, or empty if all nodes are up. A node that is up may still be backfilling,
  /// so the warning cannot promise that the file is readable.
  Optional<String> warning() {
    String names = String.join(", ", down);
    if (bytes > 0) {
      return Optional.of(
          ("%d bytes are stored only on nodes that are down (%s) and are unreadable unless they can"
                  + " be reconstructed from other shards; run: skerry fsck --data")
              .formatted(bytes, names));
    }
    return down.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ("some replicas are on storage nodes that are down (%s); to check that the file is"
                    + " still readable, run: skerry fsck --data")
                .formatted(names));
  }
}
