package io.skerry.storage.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.Capability;
import io.skerry.storage.cache.SiteCache;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkOrigin;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedRun;
import io.skerry.storage.chunk.Membership;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.codec.MembershipMessages;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.storage.traffic.StreamLimiter;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.security.PeerIdentity;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Streams a range of a chunk to a reader. Frames are read from the store only while the transport
/// is writable, so a slow reader occupies no thread and only a few frames of memory. If the
/// capability has an origin, the frames come from the [SiteCache] instead.
final class ReadCall implements StalledStreamMonitor.Stream {
  private static final Logger log = LoggerFactory.getLogger(ReadCall.class);
  private static final int FRAME_BYTES = 256 * 1024;

  /// Large enough to hand a normal client read to the transport at once, so that its capability
  /// cannot expire midway on a slow link. Only fast sequential readers request more per call (ADR
  /// 0022).
  private static final int ON_READY_BYTES = 1 << 20;

  private final ChunkCallContext context;
  private final ProxyContext proxy;
  private final ReadThrottle throttle;
  private final PeerIdentity caller;
  private final PeerCertificate certificate = PeerCertificate.CURRENT.get();
  private final ServerCallStreamObserver<BulkMessage<ReadFrame>> frames;
  private Optional<StreamLimiter.Permit> permit = Optional.empty();
  private Optional<Range> range = Optional.empty();
  private Optional<SiteCache.Reader> cached = Optional.empty();
  private Capability.Terms terms = Capability.Terms.NONE;
  private long expiresAtMillis;
  private boolean closed;
  private volatile long waitingSince = NOT_WAITING;

  /// Whether the call is waiting for bandwidth, a proxy permit or the origin, rather than for the
  /// reader.
  private volatile boolean awaitingNode;

  ReadCall(
      ChunkCallContext context,
      ProxyContext proxy,
      ReadThrottle throttle,
      PeerIdentity caller,
      ServerCallStreamObserver<BulkMessage<ReadFrame>> frames) {
    this.context = context;
    this.proxy = proxy;
    this.throttle = throttle;
    this.caller = caller;
    this.frames = frames;
  }

  void begin(ReadRequest request) {
    frames.setOnCancelHandler(this::close);
    frames.setOnReadyThreshold(ON_READY_BYTES);
    frames.setOnReadyHandler(this::pump);
    context.stalls().add(this);
    authorize(request);
  }

  private synchronized void authorize(ReadRequest request) {
    try {
      var member = context.requireServing();
      var authorized =
          context.authorize(member, request.getCapability(), ChunkOperation.READ, caller);
      terms = authorized.capability().terms();
      expiresAtMillis = authorized.capability().expiresAtMillis();
      Optional<ChunkOrigin> origin = MembershipMessages.origin(authorized.capability());
      Runnable start = () -> requestPermit(authorized, origin, request);
      if (terms.bandwidth() == 0 || request.getSuspect()) {
        start.run();
      } else {
        ChunkKey key = authorized.key();
        awaitBandwidth(key, Range.of(describe(key, origin), request).plainBytes(), start);
      }
    } catch (RuntimeException e) {
      fail(e, "unknown");
    }
  }

  /// Waits without a permit or a worker thread, at most until the capability expires.
  private void awaitBandwidth(ChunkKey key, long bytes, Runnable start) {
    awaitingNode = true;
    waitingSince = context.nanoClock().getAsLong();
    var reader =
        new ReadThrottle.Reader(key.chunk().group(), terms.namespace(), context.requester().user());
    Runnable wait =
        () -> {
          try {
            boolean granted = throttle.await(reader, bytes, this::mayStart);
            context.workers().execute(granted ? start : this::rejectThrottled);
          } catch (InterruptedException | RejectedExecutionException e) {
            close(); // the node is stopping
          }
        };
    Thread.ofVirtual().name("throttled-read").start(wait);
  }

  private synchronized boolean mayStart() {
    return !closed && context.membership().serving().filter(it -> !isExpired(it)).isPresent();
  }

  private synchronized void rejectThrottled() {
    fail(
        new ChunkRefusedException(
            ErrorCode.THROTTLED,
            "the read has waited too long for the namespace's bandwidth limit"),
        "unknown");
  }

  private synchronized void requestPermit(
      PresentedCapability authorized, Optional<ChunkOrigin> origin, ReadRequest request) {
    if (closed) {
      return;
    }
    awaitingNode = origin.isPresent();
    waitingSince = origin.isPresent() ? context.nanoClock().getAsLong() : NOT_WAITING;
    StreamLimiter.Permit entry =
        (origin.isPresent() ? proxy.reads() : context.reads())
            .acquire(
                authorized.capability().principal() + certificate.limitSuffix(),
                context.onWorker(() -> onAdmitted(authorized.key(), origin, request)),
                context.onWorker(() -> rejectBusy(origin)));
    permit = Optional.of(entry);
    if (closed) {
      entry.release();
    }
  }

  private synchronized void rejectBusy(Optional<ChunkOrigin> origin) {
    fail(
        origin.isPresent()
            ? new ChunkRefusedException(
                ErrorCode.ORIGIN_UNAVAILABLE,
                "too many reads are waiting for " + proxy.cache().describe(origin.get()))
            : new ChunkRefusedException(ErrorCode.BUSY, "too many concurrent reads on this node"),
        "unknown");
  }

  private synchronized void onAdmitted(
      ChunkKey key, Optional<ChunkOrigin> origin, ReadRequest request) {
    if (closed) {
      return;
    }
    if (request.getSuspect()) {
      origin.ifPresentOrElse(proxy.cache()::evict, () -> context.suspects().addClientReport(key));
      close();
      frames.onCompleted();
      return;
    }
    try {
      Range blocks = Range.of(describe(key, origin), request);
      range = Optional.of(blocks);
      cached =
          origin.map(it ->
              proxy.cache().open(it, blocks.end, () -> context.workers().execute(this::pump)));
      pump();
    } catch (RuntimeException e) {
      fail(e, key);
    }
  }

  private ChunkRecord describe(ChunkKey key, Optional<ChunkOrigin> origin) {
    return origin
        .map(it -> new ChunkRecord(key, it.length(), it.checksum(), it.blockBytes(), 0, 0))
        .or(() -> context.store().find(key))
        .orElseThrow(() ->
            new ChunkRefusedException(ErrorCode.CHUNK_NOT_FOUND, key + " is not on this node"));
  }

  /// Returns the next frame's blocks, or empty while they are being fetched from the origin.
  private Optional<EncryptedRun> nextRun(Range remaining) {
    int blocks = remaining.frameBlocks();
    if (cached.isEmpty()) {
      return Optional.of(context.store().read(remaining.chunk, remaining.next, blocks));
    }
    if (blocks == 0) {
      throw new ChunkRefusedException(ErrorCode.INVALID_ARGUMENT, "the range is empty");
    }
    Optional<EncryptedRun> run = cached.get().poll(remaining.next, blocks);
    awaitingNode = run.isEmpty();
    return run;
  }

  private synchronized void pump() {
    if (closed || range.isEmpty()) {
      return;
    }
    Range remaining = range.get();
    try {
      while (frames.isReady() && !closed) {
        waitingSince = NOT_WAITING;
        Membership member = context.requireServing(); // abort a long read if the lease has expired
        RevocationInterceptor.requireNotRevoked(context.membership(), certificate);
        requireUnexpired(member);
        Optional<EncryptedRun> next = nextRun(remaining);
        if (next.isEmpty()) {
          break;
        }
        EncryptedRun run = next.get();
        int bytes = run.payload().remaining();
        frames.onNext(remaining.frame(run));
        if (cached.isEmpty()) {
          context.store().release(run); // gRPC has copied it into its own buffers
        }
        context.recordRead(terms, bytes);
        if (remaining.advance(run.checksums().size())) {
          close();
          frames.onCompleted();
          return;
        }
      }
      waitingSince = context.nanoClock().getAsLong();
    } catch (RuntimeException e) {
      fail(e, remaining.chunk.key());
    }
  }

  /// Aborts a user's read when its capability expires (P5). Servers are exempt because they copy
  /// whole chunks at a limited rate.
  private void requireUnexpired(Membership member) {
    if (!caller.role().isServer() && isExpired(member)) {
      throw new ChunkRefusedException(
          ErrorCode.CAPABILITY_REFUSED, "the capability expired during the read");
    }
  }

  private boolean isExpired(Membership member) {
    return member.leaderTime(context.nanoClock().getAsLong()) >= expiresAtMillis;
  }

  private void fail(RuntimeException failure, Object chunk) {
    if (closed) {
      return;
    }
    if (failure instanceof ChunkRefusedException refusal
        && refusal.code() == ErrorCode.CHECKSUM_MISMATCH) {
      context.counters().checksumMismatches().increment();
      if (chunk instanceof ChunkKey key) {
        context.suspects().add(key);
      }
      log.atError()
          .addKeyValue("chunk", chunk)
          .addKeyValue("error", refusal.getMessage())
          .log("checksum mismatch");
    }
    close();
    frames.onError(ErrorMapper.toStatusException(failure, chunk, context.counters()));
  }

  private synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    waitingSince = NOT_WAITING;
    context.stalls().remove(this);
    permit.ifPresent(StreamLimiter.Permit::release);
  }

  @Override
  public long waitingSinceNanos() {
    return waitingSince;
  }

  @Override
  public void onIdle() {
    if (awaitingNode) {
      context.workers().execute(this::keepAlive);
    }
  }

  /// Lets the reader tell a bandwidth limit or a slow origin from a hung node.
  private synchronized void keepAlive() {
    if (!closed && frames.isReady()) {
      frames.onNext(BulkMessage.of(ReadFrame.getDefaultInstance()));
    }
  }

  @Override
  public void abort() {
    context.workers().execute(this::failIfStalled);
  }

  private synchronized void failIfStalled() {
    if (waitingSince != NOT_WAITING) {
      fail(
          cached
              .filter(_ -> awaitingNode)
              .map(SiteCache.Reader::timeout)
              .orElseGet(
                  () -> new ChunkRefusedException(ErrorCode.UNAVAILABLE, "the reader has stalled")),
          range.<Object>map(remaining -> remaining.chunk.key()).orElse("unknown"));
    }
  }

  /// The blocks that remain to be sent.
  private static final class Range {
    private final ChunkRecord chunk;
    private final int start;
    private final int end;
    private int next;
    private boolean first = true;

    private Range(ChunkRecord chunk, int next, int end) {
      this.chunk = chunk;
      this.start = next;
      this.next = next;
      this.end = end;
    }

    static Range of(ChunkRecord chunk, ReadRequest request) {
      int total = BlockLayout.blocks(chunk.length(), chunk.blockBytes());
      int from = request.getFirstBlock();
      int count = request.getBlocks() == 0 ? total - from : request.getBlocks();
      if (from < 0 || count < 0 || from > total || count > total - from) {
        throw new ChunkRefusedException(
            ErrorCode.INVALID_ARGUMENT,
            "invalid range starting at block %s: the chunk has %s blocks"
                .formatted(Integer.toUnsignedString(from), total));
      }
      return new Range(chunk, from, from + count);
    }

    long plainBytes() {
      return Math.clamp(
          chunk.length() - (long) start * chunk.blockBytes(),
          0,
          (long) (end - start) * chunk.blockBytes());
    }

    /// Frames end at the same blocks even after a short one, because clients split responses there.
    int frameBlocks() {
      int blocksPerFrame = Math.max(1, FRAME_BYTES / chunk.blockBytes());
      return Math.min(end - next, blocksPerFrame - (next - start) % blocksPerFrame);
    }

    BulkMessage<ReadFrame> frame(EncryptedRun run) {
      ReadFrame envelope = ReadFrame.getDefaultInstance();
      if (first) {
        first = false;
        envelope =
            ReadFrame.newBuilder()
                .setChunkLength(chunk.length())
                .setChunkChecksum(chunk.checksum())
                .setBlockBytes(chunk.blockBytes())
                .build();
      }
      return BulkMessage.of(envelope, ChunkMessages.blocks(run));
    }

    /// Advances past the sent blocks and returns whether the range is complete.
    boolean advance(int blocks) {
      next += blocks;
      return next >= end;
    }
  }
}
