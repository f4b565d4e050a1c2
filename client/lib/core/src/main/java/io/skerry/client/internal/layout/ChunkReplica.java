package io.skerry.client.internal.layout;

import io.skerry.proto.rpc.CapabilityProof;
import io.skerry.proto.rpc.RelayTarget;

/// One storage node of a chunk's placement group, with the capability that it will accept.
public record ChunkReplica(
    int node,
    String name,
    String address,
    String site,
    String rack,
    boolean up,
    CapabilityProof proof) {
  /// Describes this node to a relay that forwards the chunk to it.
  public RelayTarget asTarget() {
    return RelayTarget.newBuilder()
        .setCapability(proof)
        .setNode(node)
        .setName(name)
        .setAddress(address)
        .build();
  }
}
