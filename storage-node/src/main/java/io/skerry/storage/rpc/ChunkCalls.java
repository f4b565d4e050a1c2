package io.skerry.storage.rpc;

import io.skerry.proto.rpc.CapabilityProof;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkStore;
import io.skerry.storage.chunk.DiskSpace;
import io.skerry.storage.chunk.Membership;
import io.skerry.storage.chunk.MembershipView;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.scrub.PriorityScrubQueue;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.storage.traffic.StreamLimiter;
import io.skerry.storage.traffic.TrafficCounters;
import io.skerry.transport.security.PeerIdentity;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// What every call on chunks needs.
///
/// @param writes places of streams, which keep theirs for as long as their senders take
/// @param puts places of chunks that have arrived whole, so that slow senders do not hold them up
/// @param workers a bounded pool of platform threads; the only threads on which calls touch the
///   store
public record ChunkCalls(
    ChunkStore store,
    MembershipView membership,
    Supplier<DiskSpace> space,
    StreamLimiter writes,
    StreamLimiter puts,
    StreamLimiter reads,
    StalledStreamMonitor stalls,
    TrafficCounters counters,
    PriorityScrubQueue doubts,
    Executor workers,
    LongSupplier nanoClock) {

  /// The membership, if the node serves now.
  ///
  /// @throws ChunkRefusedException NOT_SERVING
  Membership serving() {
    if (store.failure().isPresent()) {
      throw new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node's disk has failed");
    }
    return membership
        .serving()
        .orElseThrow(
            () ->
                new ChunkRefusedException(
                    ErrorCode.NOT_SERVING, "the node cannot confirm its membership"));
  }

  /// The capability, once it is proven to permit the operation to the caller.
  PresentedCapability permitted(
      Membership member, CapabilityProof proof, ChunkOperation operation, PeerIdentity caller) {
    PresentedCapability presented = ChunkMessages.capability(proof, member.node());
    // Who passes a writer's blocks on shows the writer's capability.
    boolean relayed = operation == ChunkOperation.WRITE && caller.role() == Role.STORAGE;
    String principal = relayed ? presented.capability().principal() : caller.principal();
    member
        .refusal(presented, operation, principal, nanoClock.getAsLong())
        .ifPresent(
            refusal -> {
              throw refusal;
            });
    return presented;
  }
}
