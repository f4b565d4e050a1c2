package io.skerry.metadata.placement;

import io.skerry.metadata.model.cluster.Node;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.Role;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Chooses the storage nodes that serve a chunk to readers without storing it. Uses rendezvous
/// hashing weighted by cache size (Schindelhauer and Schomaker, "Weighted Distributed Hash Tables",
/// 2005), so that all readers at a site use the same cache, and few chunks move when a node fails.
public final class ProxySelector {
  /// The second node is used only if the first fails.
  private static final int STORE_PROXIES = 2;

  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private final List<Node> nodes;
  private final String readerSite;

  /// @param permitted tests whether the data may pass through a site
  /// @param readerSite empty if unknown
  public ProxySelector(List<Node> nodes, Predicate<String> permitted, String readerSite) {
    this.nodes =
        nodes.stream()
            .filter(node -> node.role() == Role.STORAGE && permitted.test(site(node)))
            .toList();
    this.readerSite = readerSite;
  }

  private record Candidate(Node node, double score) {}

  /// Returns the nodes through which to read a chunk from an external store, best first. Prefers
  /// nodes that are up, then the reader's site, then nodes with a cache, then the store's site.
  public List<Node> forStore(ChunkId chunk, String storeSite) {
    Comparator<Node> preference =
        Comparator.comparing(Node::up)
            .thenComparing(node -> site(node).equals(readerSite))
            .thenComparing(node -> node.space().cacheBytes() > 0)
            .thenComparing(node -> site(node).equals(storeSite));
    return nodes.stream()
        .map(node -> new Candidate(node, score(chunk, node)))
        .sorted(
            Comparator.comparing(Candidate::node, preference)
                .thenComparingDouble(Candidate::score)
                .reversed())
        .limit(STORE_PROXIES)
        .map(Candidate::node)
        .toList();
  }

  /// Returns the node at the reader's site that caches a chunk of another site, if there is one.
  public Optional<Node> siteCache(ChunkId chunk) {
    return nodes.stream()
        .filter(node -> node.up() && node.space().cacheBytes() > 0 && site(node).equals(readerSite))
        .max(Comparator.comparingDouble(node -> score(chunk, node)));
  }

  private static double score(ChunkId chunk, Node node) {
    long hash = mix(mix(chunk.high() + chunk.low() * GOLDEN) + node.id() * GOLDEN);
    double uniform = ((hash >>> 12) + 0.5) / (1L << 52);
    return Math.max(1, node.space().cacheBytes()) / -StrictMath.log(uniform);
  }

  /// The finalizer of SplitMix64.
  private static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }

  private static String site(Node node) {
    return node.location().site();
  }
}
