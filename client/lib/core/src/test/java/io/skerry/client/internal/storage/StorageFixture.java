package io.skerry.client.internal.storage;

import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeStorage;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.CapabilityProof;
import io.skerry.proto.rpc.ChunkId;

/// Gives a client at site a direct access to one chunk on three fake storage nodes, bypassing the
/// file API.
final class StorageFixture implements AutoCloseable {
  static final int CHUNK = 1;
  static final int PG = 1;

  private final FakeCluster cluster = new FakeCluster();
  private final ChannelPool channels = new ChannelPool(cluster.config().tls());
  private final StorageNodeTracker nodes = new StorageNodeTracker(channels, "a", "");

  StorageFixture() throws Exception {}

  StorageNodeTracker nodes() {
    return nodes;
  }

  FakeStorage storage(int node) {
    return cluster.storages().get(node - 1);
  }

  ChunkReplica member(int node, String site, boolean up) {
    CapabilityProof proof =
        CapabilityProof.newBuilder()
            .setChunk(ChunkId.newBuilder().setHigh(1).setLow(CHUNK))
            .setPg(PG)
            .build();
    String address = cluster.servers().get(node - 1).address();
    return new ChunkReplica(node, "s" + node, address, site, "r1", up, proof);
  }

  @Override
  public void close() {
    channels.close();
    cluster.close();
  }
}
