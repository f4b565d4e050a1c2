package io.skerry.client.internal.storage;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.proto.rpc.PutRequest;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.UncommittedCopies;
import io.skerry.proto.rpc.WriteEnd;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.proto.rpc.WriteHeader;
import io.skerry.transport.marshal.BlockRun;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.marshal.BulkMethods;
import io.skerry.transport.net.Congestion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// One attempt to upload an encrypted chunk to all its replicas in parallel. A replica that fails
/// or stalls is dropped; the upload continues while a write quorum remains.
public final class ChunkUpload {
  static final long MAX_QUEUE_BYTES = 2L << 20;

  private static final int ON_READY_BYTES = 512 * 1024;

  private final Object monitor = new Object();
  private final LocatedChunk placed;
  private final StorageNodeTracker nodes;
  private final UploadRequirements terms;
  private final List<ReplicaStream<? extends MessageLite>> members = new ArrayList<>();
  private final List<ReplicaStream<WriteFrame>> streams = new ArrayList<>();
  private final SlowReplicaPolicy timeout;
  private int length;
  private int checksum;
  private boolean ended;
  private long encryptedBytes;
  private long enoughAt;

  /// The length and checksum of a complete chunk.
  ///
  /// @param length plaintext bytes
  /// @param checksum CRC-32C of all encrypted blocks in order
  public record Sum(int length, int checksum, long encryptedBytes) {}

  private ChunkUpload(LocatedChunk placed, StorageNodeTracker nodes, UploadRequirements terms) {
    this.placed = placed;
    this.nodes = nodes;
    this.terms = terms;
    this.timeout = new SlowReplicaPolicy(placed.members(), terms, nodes.suspects(), nodes.site());
  }

  /// Opens a stream to each replica without blocking. Connection failures are reported
  /// asynchronously.
  public static ChunkUpload start(
      LocatedChunk placed, StorageNodeTracker nodes, UploadRequirements terms) {
    return start(placed, nodes, terms, placed.members().stream().map(UploadRoute::to).toList());
  }

  /// Opens streams along these routes, which must cover every replica.
  public static ChunkUpload start(
      LocatedChunk placed,
      StorageNodeTracker nodes,
      UploadRequirements terms,
      List<UploadRoute> routes) {
    ChunkUpload upload = new ChunkUpload(placed, nodes, terms);
    List<List<ReplicaStream<WriteFrame>>> onward = new ArrayList<>();
    for (UploadRoute route : routes) {
      ReplicaStream<WriteFrame> first = new ReplicaStream<>(route.first(), upload);
      upload.streams.add(first);
      onward.add(route.onward().stream().map(first::onward).toList());
    }
    upload.members.addAll(upload.streams);
    onward.forEach(upload.members::addAll);
    for (int i = 0; i < routes.size(); i++) {
      upload.open(upload.streams.get(i), onward.get(i));
    }
    return upload;
  }

  private void open(ReplicaStream<WriteFrame> first, List<ReplicaStream<WriteFrame>> onward) {
    CallOptions options = CallOptions.DEFAULT.withOnReadyThreshold(ON_READY_BYTES);
    WriteHeader.Builder header = header(first.member()).toBuilder();
    if (onward.isEmpty()) {
      ClientCalls.asyncClientStreamingCall(
          nodes.call(first.member(), BulkMethods.write(), options), first);
    } else {
      onward.forEach(stream -> header.addOnward(stream.member().asTarget()));
      ClientCalls.asyncBidiStreamingCall(
          nodes.call(first.member(), BulkMethods.relay(), options),
          new RelayResponses(first, onward));
    }
    first.offer(BulkMessage.of(WriteFrame.newBuilder().setHeader(header).build()));
  }

  /// Sends a chunk that fits into one message.
  public static ChunkUpload put(
      LocatedChunk placed,
      StorageNodeTracker nodes,
      UploadRequirements terms,
      EncryptedChunk chunk) {
    ChunkUpload upload = new ChunkUpload(placed, nodes, terms);
    upload.complete(chunk.sum());
    List<ReplicaStream<PutRequest>> calls = new ArrayList<>();
    for (ChunkReplica member : placed.members()) {
      calls.add(new ReplicaStream<>(member, upload));
    }
    upload.members.addAll(calls);
    for (ReplicaStream<PutRequest> call : calls) {
      PutRequest request =
          PutRequest.newBuilder()
              .setHeader(upload.header(call.member()))
              .setEnd(upload.writeEnd())
              .build();
      call.send(
          nodes.call(call.member(), BulkMethods.put(), CallOptions.DEFAULT),
          BulkMessage.of(request, chunk.frames().get(0)));
    }
    return upload;
  }

  private WriteHeader header(ChunkReplica member) {
    return WriteHeader.newBuilder()
        .setCapability(member.proof())
        .setBlockBytes(terms.blockBytes())
        .build();
  }

  private WriteEnd writeEnd() {
    return WriteEnd.newBuilder().setLength(length).setChecksum(checksum).build();
  }

  private void complete(Sum sum) {
    synchronized (monitor) {
      length = sum.length();
      checksum = sum.checksum();
      encryptedBytes = sum.encryptedBytes();
      ended = true;
    }
  }

  Object monitor() {
    return monitor;
  }

  Congestion congestion(ChunkReplica member) {
    return nodes.congestion(member);
  }

  public LocatedChunk placed() {
    return placed;
  }

  /// Queues blocks for all replicas, blocking while any queue is full.
  ///
  /// @return whether a write quorum is still possible
  public boolean send(BlockRun run) throws InterruptedException {
    if (!awaitRoom()) {
      return false;
    }
    BulkMessage<WriteFrame> frame = BulkMessage.of(WriteFrame.getDefaultInstance(), run);
    for (ReplicaStream<WriteFrame> stream : streams) {
      stream.offer(frame);
    }
    return viable();
  }

  private boolean awaitRoom() throws InterruptedException {
    synchronized (monitor) {
      boolean waiting = false;
      while (viable()) {
        List<ReplicaStream<? extends MessageLite>> crowded =
            members.stream().filter(m -> m.live() && m.crowded()).toList();
        if (crowded.isEmpty()) {
          return true;
        }
        if (!waiting) {
          crowded.forEach(ReplicaStream::expectProgress);
          timeout.beginWait();
          waiting = true;
        }
        List<ReplicaStream<? extends MessageLite>> lagging = lagging(crowded);
        if (lagging.isEmpty()) {
          pause(Math.min(dropStalled(crowded), SlowReplicaPolicy.LOOK_NANOS));
        } else {
          awaitLagging(lagging);
        }
      }
      return false;
    }
  }

  /// Returns the backlogged replicas that may be dropped, provided a quorum has accepted all
  /// frames.
  private List<ReplicaStream<? extends MessageLite>> lagging(
      List<ReplicaStream<? extends MessageLite>> crowded) {
    if (members.stream().filter(ReplicaStream::drained).count() < terms.minReplicas()) {
      return List.of();
    }
    return crowded.stream().filter(stream -> timeout.dispensable(stream.member())).toList();
  }

  private void awaitLagging(List<ReplicaStream<? extends MessageLite>> lagging)
      throws InterruptedException {
    for (ReplicaStream<? extends MessageLite> stream : lagging) {
      if (timeout.spent(stream.member())) {
        stream.leaveBehind("lagged behind the other replicas");
        return;
      }
    }
    long begin = System.nanoTime();
    pause(SlowReplicaPolicy.LOOK_NANOS);
    long waited = System.nanoTime() - begin;
    lagging.forEach(stream -> timeout.lagged(stream.member(), waited));
  }

  /// Fails stalled replicas. Returns the nanoseconds until the next one would time out, or 0 if
  /// none remain.
  private long dropStalled(List<ReplicaStream<? extends MessageLite>> waitedFor) {
    // Congestion extends the timeout, unless a quorum on uncongested links is ahead.
    long ahead = members.stream().filter(it -> !waitedFor.contains(it) && it.unhindered()).count();
    boolean needed = terms.allReceipts() || ahead < terms.minReplicas();
    long soonest = Long.MAX_VALUE;
    for (ReplicaStream<? extends MessageLite> member : waitedFor) {
      long left =
          allowedNanos(member) - member.idleNanos() + (needed ? member.congestedNanos() : 0);
      if (left <= 0) {
        member.fail("made no progress", true);
      } else {
        soonest = Math.min(soonest, left);
      }
    }
    return soonest == Long.MAX_VALUE ? 0 : soonest;
  }

  private long allowedNanos(ReplicaStream<? extends MessageLite> stream) {
    return stream.awaitsReceipt()
        ? SlowReplicaPolicy.RECEIPT_NANOS
        : timeout.stallNanos(stream.member());
  }

  private void pause(long nanos) throws InterruptedException {
    TimeUnit.NANOSECONDS.timedWait(monitor, nanos); // returns immediately for 0
  }

  /// Ends the streams after the chunk's last frame.
  public void end(Sum sum) {
    complete(sum);
    WriteFrame frame = WriteFrame.newBuilder().setEnd(writeEnd()).build();
    for (ReplicaStream<WriteFrame> stream : streams) {
      stream.offerLast(BulkMessage.of(frame));
    }
  }

  /// Waits for receipts. Once there is a quorum, stragglers get only a short grace period, unless
  /// all replicas are required.
  ///
  /// @return empty if a write quorum is no longer possible
  public Optional<List<Receipt>> receipts() throws InterruptedException {
    synchronized (monitor) {
      while (viable()) {
        List<ReplicaStream<? extends MessageLite>> missing =
            members.stream().filter(ReplicaStream::live).toList();
        if (missing.isEmpty()) {
          break;
        }
        if (received() >= terms.minReplicas() && !terms.allReceipts()) {
          long left = stragglerNanos(missing) - (System.nanoTime() - enoughAt);
          if (left <= 0) {
            missing.forEach(member -> member.leaveBehind("timed out waiting for the receipt"));
            break;
          }
          pause(left);
        } else {
          pause(dropStalled(missing));
        }
      }
      if (!viable()) {
        return Optional.empty();
      }
      return Optional.of(
          members.stream()
              .flatMap(member -> member.receipt().stream())
              .sorted(Comparator.comparingInt(Receipt::getNode))
              .toList());
    }
  }

  private long stragglerNanos(List<ReplicaStream<? extends MessageLite>> missing) {
    return missing.stream()
        .map(ReplicaStream::member)
        .mapToLong(timeout::stragglerNanos)
        .max()
        .orElseThrow();
  }

  private int received() {
    return (int) members.stream().filter(member -> member.receipt().isPresent()).count();
  }

  /// Returns whether a write quorum has been reached or is still possible.
  public boolean viable() {
    synchronized (monitor) {
      return members.stream().filter(member -> member.failure().isEmpty()).count()
          >= terms.minReplicas();
    }
  }

  /// Returns whether all replicas have acknowledged, so that no connection still references a
  /// frame.
  public boolean allReceived() {
    synchronized (monitor) {
      return received() == members.size();
    }
  }

  /// Returns whether every replica has acknowledged or failed.
  public boolean over() {
    synchronized (monitor) {
      return members.stream().noneMatch(ReplicaStream::live);
    }
  }

  /// Returns the replicas that have not failed, if they form a write quorum.
  public Optional<UncommittedCopies> replicas() {
    UncommittedCopies.Builder replicas =
        UncommittedCopies.newBuilder().setPg(placed.pg()).setMinCopies(terms.minReplicas());
    synchronized (monitor) {
      members.stream()
          .filter(stream -> stream.failure().isEmpty())
          .forEach(stream -> replicas.addNodes(stream.member().node()));
      return viable() ? Optional.of(replicas.build()) : Optional.empty();
    }
  }

  /// Returns an error message if a receipt does not match this chunk.
  Optional<String> judge(ChunkReplica member, Receipt response) {
    boolean right =
        ended
            && response.getNode() == member.node()
            && response.getPg() == placed.pg()
            && response.getEpoch() <= placed.epoch()
            && response.getChunk().getHigh() == placed.chunk().high()
            && response.getChunk().getLow() == placed.chunk().low()
            && response.getLength() == length
            && response.getChecksum() == checksum;
    return right ? Optional.empty() : Optional.of("returned a mismatched receipt");
  }

  void receiptArrived(ReplicaStream<? extends MessageLite> stream) {
    nodes.well(stream.member());
    if (!stream.relayed()) {
      nodes.written(stream.member(), encryptedBytes);
    }
    if (received() == terms.minReplicas()) {
      enoughAt = System.nanoTime();
    }
    monitor.notifyAll();
  }

  void memberFailed(ReplicaStream<? extends MessageLite> member) {
    if (member.blamed()) {
      nodes.failed(member.member());
    }
    relayEnded(member);
    monitor.notifyAll();
  }

  /// Fails the pending replicas that depend on a relay whose stream has ended.
  void relayEnded(ReplicaStream<? extends MessageLite> relay) {
    members.stream()
        .filter(other -> other.reliesOn(relay))
        .forEach(other -> other.fail(relay.member().name() + " did not forward the chunk", false));
  }

  /// Returns the nodes that the next attempt should avoid.
  public Set<Integer> blamedNodes() {
    synchronized (monitor) {
      Set<Integer> blamed = new TreeSet<>();
      members.stream()
          .filter(ReplicaStream::blamed)
          .forEach(member -> blamed.add(member.member().node()));
      return blamed;
    }
  }

  /// Returns the error from each failed node.
  public String failures() {
    synchronized (monitor) {
      List<String> words = new ArrayList<>();
      for (ReplicaStream<? extends MessageLite> member : members) {
        member.failure().ifPresent(reason -> words.add(member.member().name() + ": " + reason));
      }
      return words.isEmpty()
          ? "only " + members.size() + " of " + terms.minReplicas() + " required replicas have a known address"
          : String.join("; ", words);
    }
  }

  public void cancel() {
    synchronized (monitor) {
      members.forEach(member -> member.fail("cancelled", false));
    }
  }
}
