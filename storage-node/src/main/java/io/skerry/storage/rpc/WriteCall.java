package io.skerry.storage.rpc;

import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.WriteEnd;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.proto.rpc.WriteHeader;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.chunk.EncryptedRun;
import io.skerry.storage.chunk.IncomingChunkValidator;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.storage.traffic.StreamLimiter;
import io.skerry.transport.marshal.BlockRun;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.net.Congestion;
import io.skerry.transport.security.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A streaming chunk write: the client sends a header, blocks and an end frame, and receives a
/// receipt. A frame is requested whenever one has been stored, so at most two are buffered: one
/// being written and one arriving.
final class WriteCall
    implements StreamObserver<BulkMessage<WriteFrame>>, StalledStreamMonitor.Stream {
  /// How long a write may outlast its capability, to allow for slow links and slow applications.
  /// Bounded because the chunk cannot be repaired or deleted on this node until the write ends.
  private static final long GRACE_MILLIS = TimeUnit.HOURS.toMillis(1);

  private final ChunkCalls calls;
  private final PeerIdentity caller;
  private final PeerCertificate shown = PeerCertificate.SHOWN.get();
  private final Congestion congestion = CallerCongestion.OF_CALL.get();
  private final WriteResponder sender;
  private Optional<StreamLimiter.Entry> place = Optional.empty();
  private Optional<Target> target = Optional.empty();
  private long endsAtMillis;
  private boolean ended;
  private boolean closed;
  private volatile long waitingSince = NOT_WAITING;
  private volatile long lostBefore;

  WriteCall(ChunkCalls calls, PeerIdentity caller, WriteResponder sender) {
    this.calls = calls;
    this.caller = caller;
    this.sender = sender;
  }

  void begin() {
    sender.whenGone(this::close);
    calls.stalls().add(this);
    requestNext();
  }

  private void requestNext() {
    waitingSince = calls.nanoClock().getAsLong();
    lostBefore = congestion.lostNanos();
    sender.request();
  }

  @Override
  public synchronized void onNext(BulkMessage<WriteFrame> message) {
    waitingSince = NOT_WAITING;
    if (closed) {
      return;
    }
    place.ifPresent(StreamLimiter.Entry::resume);
    try {
      WriteFrame frame = message.envelope();
      switch (frame.getFrameCase()) {
        case HEADER -> header(frame.getHeader());
        case END -> end(frame.getEnd());
        case BLOCKS, FRAME_NOT_SET ->
            blocks(message.run().orElseThrow(() -> invalid("empty frame")));
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void header(WriteHeader header) {
    if (target.isPresent()) {
      throw invalid("duplicate header");
    }
    var member = calls.serving();
    var permitted = calls.permitted(member, header.getCapability(), ChunkOperation.WRITE, caller);
    calls.space().get().require();
    Target opened =
        new Target(
            permitted.key(),
            permitted.capability().epoch(),
            header.getBlockBytes(),
            new IncomingChunkValidator(header.getBlockBytes()));
    target = Optional.of(opened);
    endsAtMillis = permitted.capability().expiresAtMillis() + GRACE_MILLIS;
    StreamLimiter.Entry entry =
        calls
            .writes()
            .enter(
                permitted.capability().principal(),
                () -> calls.workers().execute(() -> admitted(opened)),
                this::busy);
    place = Optional.of(entry);
    if (closed) {
      entry.leave();
    }
  }

  private synchronized void admitted(Target opened) {
    if (closed) {
      return;
    }
    try {
      opened.existing = calls.store().find(opened.key);
      if (opened.existing.isEmpty()) {
        opened.write =
            Optional.of(calls.store().write(opened.key, opened.blockBytes, opened.epoch));
      }
      requestNext();
      requestNext();
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private synchronized void busy() {
    fail(new ChunkRefusedException(ErrorCode.BUSY, "too many concurrent writes on this node"));
  }

  private void blocks(BlockRun message) {
    Target open = opened();
    requireAllowed();
    // Check on every frame: many writes may have started while there was space for only one.
    calls.space().get().require();
    EncryptedRun run = ChunkMessages.run(message);
    for (EncryptedBlock block : open.assembly.accept(run)) {
      open.write.ifPresent(write -> write.append(block));
    }
    calls.counters().bytesWritten().add(run.payload().remaining());
    sender.stored(message);
    requestNext();
  }

  private void requireAllowed() {
    RevocationInterceptor.require(calls.membership(), shown);
    long nanos = calls.nanoClock().getAsLong();
    if (calls
        .membership()
        .serving()
        .filter(it -> it.leaderTime(nanos) > endsAtMillis)
        .isPresent()) {
      // A client that still has write permission sends the chunk again.
      throw new ChunkRefusedException(ErrorCode.CAPABILITY_REFUSED, "the write exceeded its time limit");
    }
  }

  private void end(WriteEnd end) {
    Target open = opened();
    requireAllowed();
    ended = true;
    open.assembly.finish(end.getLength(), end.getChecksum());
    if (open.write.isPresent()) {
      var encrypted = open.write.get().encrypt(end.getLength(), end.getChecksum());
      var _ =
          encrypted.whenCompleteAsync(
              (chunk, failure) -> encrypted(chunk, failure), calls.workers());
      return;
    }
    ChunkRecord existing = open.existing.orElseThrow();
    if (!existing.same(end.getLength(), end.getChecksum())) {
      throw new ChunkRefusedException(
          ErrorCode.CHUNK_CONFLICT, open.key + " already exists with different data");
    }
    answer(existing, open.epoch);
  }

  private synchronized void encrypted(@Nullable ChunkRecord chunk, @Nullable Throwable failure) {
    if (closed) {
      return;
    }
    try {
      if (failure != null) {
        fail(failure);
      } else if (chunk != null) {
        calls.counters().chunksWritten().increment();
        answer(chunk, chunk.epoch());
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  /// Sends the receipt. Signing one requires a valid lease.
  private void answer(ChunkRecord chunk, int epoch) {
    Receipt receipt = ChunkMessages.receipt(calls.serving().receipt(chunk, epoch));
    close();
    sender.receipt(receipt);
  }

  private Target opened() {
    if (ended) {
      throw invalid("frame after the end frame");
    }
    return target.orElseThrow(() -> invalid("the first frame is not a header"));
  }

  @Override
  public synchronized void onError(Throwable failure) {
    close(); // the sender disconnected; a committed chunk stays
  }

  @Override
  public synchronized void onCompleted() {
    if (!ended && !closed) {
      fail(invalid("the stream closed before the end frame"));
    }
  }

  private void fail(Throwable failure) {
    if (closed) {
      return;
    }
    Object chunk = target.<Object>map(open -> open.key).orElse("unknown");
    close();
    sender.refuse(ErrorMapper.answer(failure, chunk, calls.counters()));
  }

  private synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    waitingSince = NOT_WAITING;
    calls.stalls().remove(this);
    target.flatMap(open -> open.write).ifPresent(ChunkWrite::close);
    place.ifPresent(StreamLimiter.Entry::leave);
  }

  @Override
  public long silentSinceNanos() {
    return waitingSince;
  }

  @Override
  public void rest() {
    calls.workers().execute(this::restNow);
  }

  private synchronized void restNow() {
    if (waitingSince != NOT_WAITING) {
      place.ifPresent(StreamLimiter.Entry::rest);
    }
  }

  @Override
  public long congestedNanos() {
    return congestion.lostNanos() - lostBefore;
  }

  @Override
  public void cut() {
    calls.workers().execute(this::stalled);
  }

  private synchronized void stalled() {
    if (waitingSince != NOT_WAITING) {
      fail(new ChunkRefusedException(ErrorCode.UNAVAILABLE, "the sender has stalled"));
    }
  }

  private static ChunkRefusedException invalid(String what) {
    return new ChunkRefusedException(ErrorCode.INVALID_ARGUMENT, "malformed write: " + what);
  }

  /// The chunk being written, as described by the header.
  private static final class Target {
    private final ChunkKey key;
    private final int epoch;
    private final int blockBytes;
    private final IncomingChunkValidator assembly;
    private Optional<ChunkRecord> existing = Optional.empty();
    private Optional<ChunkWrite> write = Optional.empty();

    private Target(ChunkKey key, int epoch, int blockBytes, IncomingChunkValidator assembly) {
      this.key = key;
      this.epoch = epoch;
      this.blockBytes = blockBytes;
      this.assembly = assembly;
    }
  }
}
