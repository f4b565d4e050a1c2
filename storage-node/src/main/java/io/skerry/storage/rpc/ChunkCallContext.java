package io.skerry.storage.rpc;

import io.skerry.daemon.heartbeat.LoadMeter;
import io.skerry.proto.rpc.CapabilityProof;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.Capability;
import io.skerry.storage.chunk.ChunkRecord;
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
import io.skerry.transport.auth.Requester;
import io.skerry.transport.limit.FairExecutor;
import io.skerry.transport.security.PeerIdentity;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The dependencies and checks shared by all chunk service calls.
///
/// @param writes permits for streaming writes, held for as long as the sender takes
/// @param puts separate permits for batches of small chunks, so that slow streams do not delay them
/// @param pool platform threads; calls access the store only on these
/// @param requester whose share of the pool a call uses; see [#forCurrentCall]
public record ChunkCallContext(
    ChunkStore store,
    MembershipView membership,
    Supplier<DiskSpace> space,
    StreamLimiter writes,
    StreamLimiter puts,
    StreamLimiter reads,
    StalledStreamMonitor stalls,
    TrafficCounters counters,
    PriorityScrubQueue suspects,
    FairExecutor pool,
    LoadMeter load,
    LongSupplier nanoClock,
    Requester requester) {
  /// Returns this context for the requester of the call in the current gRPC context.
  ChunkCallContext forCurrentCall() {
    return new ChunkCallContext(
        store,
        membership,
        space,
        writes,
        puts,
        reads,
        stalls,
        counters,
        suspects,
        pool,
        load,
        nanoClock,
        Requester.CURRENT.get());
  }

  Executor workers() {
    return pool.of(requester.user());
  }

  void recordRead(Capability.Terms terms, long bytes) {
    counters.bytesRead().add(bytes);
    load.recordRead(requester, terms.namespace(), bytes);
  }

  void recordWrite(Capability.Terms terms, long bytes) {
    counters.bytesWritten().add(bytes);
    load.recordWrite(requester, terms.namespace(), bytes);
  }

  /// Returns the current membership.
  ///
  /// @throws ChunkRefusedException `NOT_SERVING` if the node has no valid lease or all disks have
  ///   failed
  Membership requireServing() {
    if (store.failure().isPresent()) {
      throw new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node's disk has failed");
    }
    return membership
        .serving()
        .orElseThrow(() ->
            new ChunkRefusedException(
                ErrorCode.NOT_SERVING, "the node cannot confirm its membership"));
  }

  /// Wraps an action so that it runs inline on the current worker thread, and is submitted to the
  /// pool from any other thread.
  Runnable onWorker(Runnable action) {
    Thread worker = Thread.currentThread();
    return () -> {
      if (Thread.currentThread() == worker) {
        action.run();
      } else {
        workers().execute(action);
      }
    };
  }

  /// Returns whether a write from this caller is forwarded, and may therefore have been altered.
  static boolean isRelay(PeerIdentity caller) {
    return caller.role() == Role.STORAGE;
  }

  /// Signs the receipt for a write, which requires a valid lease.
  ///
  /// @param digest of the received blocks; included if the caller is a relay
  Receipt receipt(PeerIdentity caller, ChunkRecord chunk, int epoch, CiphertextDigest digest) {
    return ChunkMessages.receipt(
        requireServing().receipt(chunk, epoch, isRelay(caller) ? digest : CiphertextDigest.NONE));
  }

  /// Verifies that the capability permits the caller to perform the operation, and returns it.
  PresentedCapability authorize(
      Membership member, CapabilityProof proof, ChunkOperation operation, PeerIdentity caller) {
    PresentedCapability presented = ChunkMessages.capability(proof, member.node());
    // A forwarding node presents the original writer's capability.
    boolean relayed = operation == ChunkOperation.WRITE && isRelay(caller);
    String principal = relayed ? presented.capability().principal() : caller.principal();
    member
        .checkCapability(presented, operation, principal, nanoClock.getAsLong())
        .ifPresent(refusal -> {
          throw refusal;
        });
    return presented;
  }
}
