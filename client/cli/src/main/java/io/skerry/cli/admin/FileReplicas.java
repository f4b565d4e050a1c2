package io.skerry.cli.admin;

import io.skerry.client.ContentLocation;
import io.skerry.client.admin.ClusterDescription;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// What of a file lies on storage nodes that are down.
///
/// @param down names of these nodes
/// @param bytes that lie on no other
record FileReplicas(Set<String> down, long bytes) {
  static final FileReplicas NONE = new FileReplicas(Set.of(), 0);

  static FileReplicas of(List<ContentLocation> pieces, List<ClusterDescription.Node> nodes) {
    Set<String> up =
        nodes.stream()
            .filter(node -> node.role().equals("storage") && node.state().equals("up"))
            .map(ClusterDescription.Node::name)
            .collect(Collectors.toSet());
    Set<String> down = new TreeSet<>();
    long bytes = 0;
    for (ContentLocation piece : pieces) {
      List<String> away =
          piece.nodes().stream()
              .map(ContentLocation.Holder::name)
              .filter(name -> !up.contains(name))
              .toList();
      down.addAll(away);
      bytes += !away.isEmpty() && away.size() == piece.nodes().size() ? piece.length() : 0;
    }
    return new FileReplicas(down, bytes);
  }

  /// Empty if all are up. A node that is up need not have its copy: it may still be filled.
  Optional<String> words() {
    String names = String.join(", ", down);
    if (bytes > 0) {
      return Optional.of(
          ("%d bytes lie only on storage nodes that are down (%s), and cannot be read unless other"
                  + " fragments make up for them: skerry fsck --contents")
              .formatted(bytes, names));
    }
    return down.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ("some of its copies are on storage nodes that are down (%s); if the others lack"
                    + " theirs, it may be unreadable: skerry fsck --contents")
                .formatted(names));
  }
}
