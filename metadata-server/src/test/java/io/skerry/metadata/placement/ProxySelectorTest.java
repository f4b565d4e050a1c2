package io.skerry.metadata.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.cluster.Node;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ProxySelectorTest {
  private static final ChunkId CHUNK = ChunkId.of(1, 1, 1);

  private static Node node(int id, String site, boolean up, long cacheBytes) {
    Node.Space space = new Node.Space(100, 100, cacheBytes);
    return new Node(id, "s" + id, Role.STORAGE, new Node.Location(site, "r"), "", up, space);
  }

  private static List<Integer> forStore(String readerSite, Node... nodes) {
    return new ProxySelector(List.of(nodes), site -> !site.equals("forbidden"), readerSite)
        .forStore(CHUNK, "cloud").stream().map(Node::id).toList();
  }

  @Test
  void prefersLiveNodesThenReadersSiteThenCachesThenStoresSite() {
    Node down = node(1, "a", false, 10);
    Node cache = node(2, "a", true, 10);
    Node plain = node(3, "a", true, 0);
    Node remoteCache = node(4, "b", true, 10);
    Node nearStore = node(5, "cloud", true, 0);
    Node remote = node(6, "b", true, 0);

    assertEquals(List.of(2, 3), forStore("a", remote, nearStore, remoteCache, plain, cache, down));
    assertEquals(List.of(4, 5), forStore("a", remote, nearStore, remoteCache, down));
    assertEquals(List.of(6, 1), forStore("a", down, remote));
  }

  @Test
  void neverChoosesForbiddenSite() {
    Node forbidden = node(1, "forbidden", true, 10);

    assertEquals(List.of(2), forStore("forbidden", forbidden, node(2, "a", true, 0)));
    assertEquals(
        Optional.empty(),
        new ProxySelector(List.of(forbidden), _ -> false, "forbidden").siteCache(CHUNK));
  }

  @Test
  void spreadsChunksByCacheSizeAndMovesOnlyThoseOfFailedNode() {
    Node small = node(1, "a", true, 10);
    Node large = node(2, "a", true, 30);
    List<Node> all = List.of(small, large, node(3, "a", true, 10), node(4, "b", true, 10));
    ProxySelector before = new ProxySelector(all, _ -> true, "a");
    ProxySelector after =
        new ProxySelector(List.of(large, node(3, "a", false, 10), small), _ -> true, "a");
    int[] counts = new int[5];

    for (int i = 0; i < 5_000; i++) {
      ChunkId chunk = ChunkId.of(1, 1, i);
      Node chosen = before.siteCache(chunk).orElseThrow();
      counts[chosen.id()]++;
      assertEquals(chosen, before.forStore(chunk, "").getFirst());
      assertTrue(chosen.id() == 3 || after.siteCache(chunk).equals(Optional.of(chosen)));
    }

    assertEquals(1_000, counts[1], 150);
    assertEquals(3_000, counts[2], 150);
    assertEquals(0, counts[4]);
  }
}
