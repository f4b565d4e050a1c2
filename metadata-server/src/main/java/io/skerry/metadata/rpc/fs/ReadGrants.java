package io.skerry.metadata.rpc.fs;

import com.google.protobuf.ByteString;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.placement.ProxySelector;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.ChunkOriginInfo;
import io.skerry.proto.rpc.NodeAddress;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.PackRange;
import io.skerry.proto.wire.Capability;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Issues the read grants of one response. Besides a chunk's replicas, a grant names proxies if the
/// chunk must come from an external store, or if the reader's site has a cache but no replica. Not
/// thread-safe.
public final class ReadGrants {
  /// Keeps grants small. The reader can still try the other replicas itself.
  private static final int MAX_ORIGIN_REPLICAS = 2;

  private final CapabilityIssuer issuer;
  private final StateReader state;
  private final RootGroupSnapshot rows;
  private final Namespace namespace;
  private final Reader reader;
  private final SortedSet<Integer> nodes = new TreeSet<>();

  /// Created on first use, because most responses need no proxy.
  private @Nullable ProxySelector proxies;

  /// The recipient of the grants.
  ///
  /// @param site as claimed by the client; empty if unknown
  public record Reader(Caller caller, String site) {}

  ReadGrants(
      CapabilityIssuer issuer,
      StateReader state,
      RootGroupSnapshot rows,
      Namespace namespace,
      Reader reader) {
    this.issuer = issuer;
    this.state = state;
    this.rows = rows;
    this.namespace = namespace;
    this.reader = reader;
  }

  /// Returns the addresses of the nodes that the grants so far refer to.
  List<NodeAddress> nodes() {
    return CapabilityIssuer.addresses(nodes, rows);
  }

  /// Grants access to exactly these members.
  ChunkGrant forMembers(ChunkId chunk, PlacementGroup group, List<Integer> members) {
    nodes.addAll(group.nodes());
    return issuer.grant(access(chunk, members), group, rows);
  }

  /// Grants access to a chunk or shard that has replicas.
  ChunkGrant forReplicas(Chunk chunk, PlacementGroup group) {
    List<Integer> members = Replies.readNodes(chunk, group, rows);
    ChunkGrant grant = forMembers(chunk.id(), group, members);
    if (StoredCopies.shouldReadCopy(state, chunk)) {
      return withStoreProxies(grant.toBuilder(), chunk);
    }
    if (reader.site().isEmpty() || members.stream().anyMatch(this::isUpAtReaderSite)) {
      return grant;
    }
    return proxies()
        .siteCache(chunk.id())
        .map(cache -> withSiteCache(grant, chunk, group, cache))
        .orElse(grant);
  }

  /// Grants access to a chunk's copies in external stores.
  ChunkGrant forCopies(Chunk chunk) {
    return withStoreProxies(issuer.withoutMembers(access(chunk.id(), List.of())), chunk);
  }

  private ChunkGrant withStoreProxies(ChunkGrant.Builder grant, Chunk chunk) {
    List<PackRange> packs = StoredCopies.readOrder(namespace, chunk);
    ByteString origin =
        CapabilityIssuer.origin(chunk, namespace.policy().blockBytes(), packs)
            .build()
            .toByteString();
    String storeSite = rows.store(packs.getFirst().store()).map(ExternalStore::site).orElse("");
    for (Node proxy : proxies().forStore(chunk.id(), storeSite)) {
      nodes.add(proxy.id());
      issuer.addMember(grant, proxy.id(), origin, rows);
    }
    return grant.build();
  }

  /// The capabilities in the origin are bound to the cache node, so the reader cannot use them.
  private ChunkGrant withSiteCache(
      ChunkGrant grant, Chunk chunk, PlacementGroup group, Node cache) {
    List<Integer> sources =
        group.holdersForEpoch(chunk.epoch()).stream()
            .filter(rows.topology()::isUp)
            .filter(node -> state.get(MissingReplica.key(node, group.id(), chunk.id())).isEmpty())
            .collect(Collectors.toCollection(ArrayList::new));
    if (sources.isEmpty()) {
      return grant;
    }
    Collections.rotate(sources, Math.floorMod(chunk.id().low(), sources.size()));
    sources = sources.subList(0, Math.min(MAX_ORIGIN_REPLICAS, sources.size()));
    int blockBytes = namespace.policy().blockBytes();
    var fill =
        new CapabilityIssuer.ChunkAccess(
            chunk.id(), ChunkOperation.READ, cache.principal(), sources);
    ChunkOriginInfo origin =
        CapabilityIssuer.origin(
                chunk,
                chunk.partOf().isPresent() ? ErasureScheme.shardBlockBytes(blockBytes) : blockBytes,
                List.of())
            .setReplicas(issuer.grant(fill, group, rows))
            .addAllNodes(CapabilityIssuer.addresses(sources, rows))
            .build();
    ChunkGrant.Builder cached = grant.toBuilder();
    nodes.add(cache.id());
    issuer.addMember(cached, cache.id(), origin.toByteString(), rows);
    return cached.build();
  }

  private boolean isUpAtReaderSite(int node) {
    return rows.topology()
        .node(node)
        .filter(it -> it.up() && it.location().site().equals(reader.site()))
        .isPresent();
  }

  private ProxySelector proxies() {
    if (proxies == null) {
      proxies =
          new ProxySelector(rows.topology().nodes(), namespace::permitsCacheAt, reader.site());
    }
    return proxies;
  }

  private CapabilityIssuer.ChunkAccess access(ChunkId chunk, List<Integer> members) {
    long bandwidth = reader.caller().isLimited() ? namespace.rates().bandwidth() : 0;
    var terms = new Capability.Terms(namespace.id(), BlockLayout.MAX_CHUNK_BYTES, bandwidth);
    return new CapabilityIssuer.ChunkAccess(
        chunk, ChunkOperation.READ, reader.caller().principal(), members, terms);
  }
}
