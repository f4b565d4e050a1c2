package io.skerry.client.internal.storage;

import io.skerry.client.fake.PlayedCluster;
import io.skerry.client.fake.PlayedStorage;
import io.skerry.client.internal.layout.ChunkMember;
import io.skerry.client.internal.transport.Channels;
import io.skerry.proto.rpc.CapabilityProof;
import io.skerry.proto.rpc.ChunkId;

/// Three played storage nodes as a client at site a calls them, for one chunk and without a file.
final class DirectNodes implements AutoCloseable {
  static final int CHUNK = 1;
  static final int PG = 1;

  private final PlayedCluster cluster = new PlayedCluster();
  private final Channels channels = new Channels(cluster.config().tls());
  private final StorageNodes nodes = new StorageNodes(channels, "a", "");

  DirectNodes() throws Exception {}

  StorageNodes nodes() {
    return nodes;
  }

  PlayedStorage storage(int node) {
    return cluster.storages().get(node - 1);
  }

  ChunkMember member(int node, String site, boolean up) {
    CapabilityProof proof =
        CapabilityProof.newBuilder()
            .setChunk(ChunkId.newBuilder().setHigh(1).setLow(CHUNK))
            .setPg(PG)
            .build();
    String address = cluster.servers().get(node - 1).address();
    return new ChunkMember(node, "s" + node, address, site, "r1", up, proof);
  }

  @Override
  public void close() {
    channels.close();
    cluster.close();
  }
}
