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
  /// For a member that passes a chunk on to this one.
  public RelayTarget asTarget() {
    return RelayTarget.newBuilder()
        .setCapability(proof)
        .setNode(node)
        .setName(name)
        .setAddress(address)
        .build();
  }
}
