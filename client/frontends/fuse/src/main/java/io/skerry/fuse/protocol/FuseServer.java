package io.skerry.fuse.protocol;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/// Serves one mount with a fixed number of threads, each with its own channel, request buffer and
/// reply buffer. A thread reads the next request only after handling the previous one, so pending
/// requests queue in the kernel.
public final class FuseServer {
  /// The maximum payload plus space for headers, names and fixed fields.
  private static final int BUFFER_BYTES = Negotiation.MAX_DATA_BYTES + 8192;

  private static final int PAGE_BYTES = 4096;

  private static final Duration KILL_CHECK_INTERVAL = Duration.ofMillis(500);

  /// Limits the memory of requests that were read while all handler threads were blocked.
  private static final int MAX_OVERFLOW_BYTES = 64 << 20;

  /// The size of `fuse_open_out`, which ends the reply to an open and starts with the handle.
  private static final int OPEN_REPLY_BYTES = 16;

  private final FuseChannel primaryChannel;
  private final Duration staleness;
  private final RequestHandler handler;
  private final Consumer<String> log;
  private final Statistics statistics = new Statistics();
  private final KernelCache kernelCache;
  private final DeferredReplies deferred = new DeferredReplies();
  private final List<FuseChannel> channels = new ArrayList<>();
  private Optional<CountDownLatch> running = Optional.empty();
  private final AtomicInteger idleThreads = new AtomicInteger();
  private volatile long lastReadNanos = System.nanoTime();
  private volatile boolean disconnected;

  /// Present if handlers may block indefinitely.
  private Optional<PendingRequests> pending = Optional.empty();

  /// @param staleness how long the kernel may cache dentries and attributes without revalidation
  /// @param log receives warnings and errors
  public FuseServer(
      FuseChannel primaryChannel,
      Duration staleness,
      RequestHandler handler,
      Consumer<String> log) {
    this.primaryChannel = primaryChannel;
    this.staleness = staleness;
    this.handler = handler;
    this.log = log;
    this.kernelCache = new KernelCache(primaryChannel, System::nanoTime);
  }

  public KernelCache kernelCache() {
    return kernelCache;
  }

  public Statistics statistics() {
    return statistics;
  }

  /// Performs the INIT handshake and starts the threads. The mount is usable on return.
  public void start(int threads) throws IOException {
    negotiate();
    CountDownLatch latch = new CountDownLatch(threads);
    running = Optional.of(latch);
    for (int i = 0; i < threads; i++) {
      FuseChannel channel = i == 0 ? primaryChannel : primaryChannel.openClone();
      channels.add(channel);
      Thread.ofPlatform()
          .name("fuse-" + i)
          .daemon()
          .start(() -> {
            try {
              serve(channel);
            } finally {
              latch.countDown();
            }
          });
    }
  }

  /// Like {@link #start}, for a handler that may block indefinitely. Its callers can still be
  /// killed.
  ///
  /// @param isKilled tests whether a signal is terminating the thread with this ID
  public void startKillable(int threads, IntPredicate isKilled) throws IOException {
    PendingRequests requests = new PendingRequests();
    pending = Optional.of(requests);
    start(threads);
    FuseChannel overflow = primaryChannel.openClone();
    channels.add(overflow);
    Thread.ofPlatform().name("fuse-overflow").daemon().start(() -> readOverflow(overflow));
    Thread.ofPlatform().name("fuse-kills").daemon().start(() -> releaseKilled(requests, isKilled));
  }

  private void releaseKilled(PendingRequests requests, IntPredicate isKilled) {
    Reply reply = new Reply(Arena.ofAuto().allocate(PAGE_BYTES), staleness);
    while (!disconnected) {
      for (PendingRequests.Request request : requests.abandonKilled(isKilled)) {
        long unique = request.header().unique();
        deferred.interrupt(unique);
        send(request.channel().sharedView(), reply, unique, Errno.EINTR.number());
      }
      LockSupport.parkNanos(KILL_CHECK_INTERVAL.toNanos());
    }
  }

  /// Reads and queues requests while all handler threads are blocked. A killed process flushes its
  /// files as it exits, and that request must be read to be abandoned.
  private void readOverflow(FuseChannel channel) {
    MemorySegment buffer = Arena.ofAuto().allocate(BUFFER_BYTES, PAGE_BYTES);
    Reply reply = new Reply(Arena.ofAuto().allocate(BUFFER_BYTES, PAGE_BYTES), staleness);
    Semaphore memory = new Semaphore(MAX_OVERFLOW_BYTES);
    try (ExecutorService queue =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("fuse-queue").daemon().factory())) {
      while (!disconnected) {
        if (idleThreads.get() > 0
            || System.nanoTime() - lastReadNanos < KILL_CHECK_INTERVAL.toNanos()) {
          LockSupport.parkNanos(KILL_CHECK_INTERVAL.toNanos());
          continue;
        }
        long length = read(channel, buffer);
        if (length >= 0) {
          int cost = (int) length + PAGE_BYTES;
          memory.acquireUninterruptibly(cost);
          MemorySegment copy =
              MemorySegment.ofArray(buffer.asSlice(0, length).toArray(Layouts.BYTE));
          queue.execute(() -> {
            handle(copy, reply, channel.sharedView());
            memory.release(cost);
          });
        }
      }
    } catch (IOException e) {
      log.accept("FUSE overflow thread exited: " + e.getMessage());
    }
  }

  private long read(FuseChannel channel, MemorySegment request) throws IOException {
    long length = channel.read(request);
    if (length < 0) {
      disconnected = true;
    } else if (pending.isPresent() && length >= RequestHeader.BYTES) {
      RequestHeader header = RequestHeader.of(request);
      if (!isOneWay(header.opcode())) {
        pending.get().add(header, channel);
      }
    }
    return length;
  }

  /// Returns whether the file system has been unmounted, even if handlers are still running.
  public boolean isDisconnected() {
    return disconnected;
  }

  private void negotiate() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = arena.allocate(BUFFER_BYTES, PAGE_BYTES);
      Reply reply = new Reply(arena.allocate(BUFFER_BYTES, PAGE_BYTES), staleness);
      while (true) {
        long length = primaryChannel.read(request);
        if (length < 0) {
          throw new IOException("unmounted before the FUSE handshake completed");
        }
        if (handleInit(request.asSlice(0, length), reply)) {
          return;
        }
      }
    }
  }

  private boolean handleInit(MemorySegment request, Reply reply) throws IOException {
    if (request.byteSize() < RequestHeader.BYTES) {
      throw new IOException("FUSE INIT request is too short");
    }
    RequestHeader header = RequestHeader.of(request);
    reply.clear(kernelCache.generation());
    try {
      if (header.opcode() != Opcode.INIT.number()) {
        primaryChannel.write(reply.finish(header.unique(), Errno.EIO.number()));
        return false;
      }
      Optional<Negotiation> offer = Negotiation.of(request.asSlice(RequestHeader.BYTES));
      if (offer.isEmpty()) {
        Negotiation.writeVersionReply(reply);
        primaryChannel.write(reply.finish(header.unique(), 0));
        return false;
      }
      if (!offer.get().isSupported()) {
        throw new IOException(
            "the kernel supports FUSE %s.%s; 7.%s or later is required (Linux 5.4)"
                .formatted(offer.get().major(), offer.get().minor(), Negotiation.MIN_MINOR));
      }
      handler.init(offer.get().supportsDirectIoMmap());
      offer
          .get()
          .writeReply(
              reply, primaryChannel.pageBytes(), !staleness.isZero(), handler.leasesListings());
      primaryChannel.write(reply.finish(header.unique(), 0));
      return true;
    } catch (FuseException e) {
      throw new IOException("malformed FUSE INIT request", e);
    }
  }

  private void serve(FuseChannel channel) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = arena.allocate(BUFFER_BYTES, PAGE_BYTES);
      Reply reply = new Reply(arena.allocate(BUFFER_BYTES, PAGE_BYTES), staleness);
      while (true) {
        idleThreads.incrementAndGet();
        long length = read(channel, request);
        lastReadNanos = System.nanoTime();
        idleThreads.decrementAndGet();
        if (length < 0) {
          return;
        }
        handle(request.asSlice(0, length), reply, channel);
      }
    } catch (IOException e) {
      log.accept("FUSE handler thread exited: " + e.getMessage());
    }
  }

  private void handle(MemorySegment request, Reply reply, FuseChannel channel) {
    OptionalInt error = process(request, reply, channel);
    if (error.isPresent()) {
      finish(channel, reply, RequestHeader.of(request), error.getAsInt());
    }
  }

  /// Sends a handler's reply. For an abandoned request, closes any handle that it opened instead.
  private void finish(FuseChannel channel, Reply reply, RequestHeader header, int error) {
    if (pending.isEmpty() || !pending.get().remove(header.unique())) {
      send(channel, reply, header.unique(), error);
      return;
    }
    reply.onSent();
    boolean directory = header.opcode() == Opcode.OPENDIR.number();
    boolean file =
        header.opcode() == Opcode.OPEN.number()
            || header.opcode() == Opcode.CREATE.number()
            || header.opcode() == Opcode.TMPFILE.number();
    if (error == 0 && (file || directory)) {
      MemorySegment opened = reply.finish(header.unique(), 0);
      long handle = opened.get(Layouts.LONG, opened.byteSize() - OPEN_REPLY_BYTES);
      var _ =
          dispatch(
              header,
              file ? new Operation.Release(handle) : new Operation.ReleaseDirectory(handle),
              reply);
    }
  }

  /// Sends a reply. If the kernel rejects it, fails that request with EIO and continues serving
  /// others.
  private void send(FuseChannel channel, Reply reply, long unique, int error) {
    try {
      kernelCache.send(channel, reply, unique, error);
    } catch (IOException e) {
      log.accept("the kernel rejected a reply: " + e.getMessage());
      if (error == 0) {
        send(channel, reply, unique, Errno.EIO.number());
      }
    }
  }

  /// Decodes and handles one request, encoding the result into `reply`.
  ///
  /// @return the errno to send (0 on success), or empty if no reply is to be sent now
  private OptionalInt process(MemorySegment request, Reply reply, FuseChannel channel) {
    if (request.byteSize() < RequestHeader.BYTES) {
      statistics.countMalformed();
      return OptionalInt.empty();
    }
    RequestHeader header = RequestHeader.of(request);
    reply.clear(kernelCache.generation());
    long startNanos = System.nanoTime();
    int error = 0;
    try {
      if (header.length() != request.byteSize()) {
        throw new FuseException(Errno.EINVAL);
      }
      Optional<Opcode> opcode = Opcode.of(header.opcode());
      MemorySegment body = request.asSlice(RequestHeader.BYTES);
      Optional<Operation> operation =
          opcode.isEmpty() ? Optional.empty() : OperationDecoder.decode(opcode.get(), body);
      if (operation.isEmpty()) {
        error = unsupported(header.opcode()).number();
      } else if (operation.get() instanceof Operation.SetLock lock) {
        if (deferred.start(
            header.unique(), interrupts -> handleLock(header, lock, channel, interrupts))) {
          return OptionalInt.empty();
        }
        error = Errno.ENOLCK.number();
      } else {
        error = dispatch(header, operation.get(), reply);
      }
    } catch (FuseException e) {
      statistics.countMalformed();
      error = e.errno().number();
    } catch (RuntimeException | Error e) {
      error = internalError(header, e);
    }
    statistics.countRequest(header.opcode(), error, startNanos);
    boolean skipReply =
        isOneWay(header.opcode()) || (error == 0 && deferForInvalidation(header, reply, channel));
    return skipReply ? OptionalInt.empty() : OptionalInt.of(error);
  }

  /// Defers the reply if pages must be invalidated first, and returns whether it did.
  private boolean deferForInvalidation(RequestHeader header, Reply reply, FuseChannel channel) {
    Optional<Reply.PageInvalidation> invalidation = reply.pageInvalidation();
    if (invalidation.isEmpty()) {
      return false;
    }
    byte[] response = reply.copyForDeferral();
    return deferred.start(
        header.unique(),
        _ -> {
          try (Arena arena = Arena.ofConfined()) {
            Reply deferredReply = new Reply(arena.allocate(PAGE_BYTES), staleness).bytes(response);
            finish(
                channel.sharedView(),
                deferredReply,
                header,
                invalidatePages(header, invalidation.get()));
          }
        });
  }

  /// Handles a lock request on its own thread, where it may block.
  private void handleLock(
      RequestHeader header,
      Operation.SetLock lock,
      FuseChannel channel,
      RequestInterrupts interrupts) {
    try (Arena arena = Arena.ofConfined()) {
      Reply reply =
          new Reply(
              arena.allocate(PAGE_BYTES), staleness, interrupts, kernelCache::invalidatePages);
      long startNanos = System.nanoTime();
      int error = dispatch(header, lock, reply);
      statistics.countRequest(header.opcode(), error, startNanos);
      if (error == 0 && reply.pageInvalidation().isPresent()) {
        error = invalidatePages(header, reply.pageInvalidation().get());
      }
      finish(channel.sharedView(), reply, header, error);
    }
  }

  /// @return the errno for the reply, or 0
  private int invalidatePages(RequestHeader header, Reply.PageInvalidation invalidation) {
    try {
      kernelCache.invalidatePages(invalidation.node(), invalidation.pages());
      return 0;
    } catch (RuntimeException | Error e) {
      return internalError(header, e);
    }
  }

  private Errno unsupported(int opcode) {
    if (statistics.countUnsupported(opcode)) {
      log.accept("unsupported FUSE operation: " + Statistics.name(opcode));
    }
    // For all other opcodes, ENOSYS makes the kernel use its own fallback.
    return opcode == Opcode.IOCTL.number() ? Errno.ENOTTY : Errno.ENOSYS;
  }

  private int dispatch(RequestHeader header, Operation operation, Reply reply) {
    if (operation instanceof Operation.Interrupt interrupt) {
      deferred.interrupt(interrupt.unique());
    }
    try {
      if (operation instanceof Operation.GetExtendedAttribute get
          && get.name().equals(Statistics.ATTRIBUTE)) {
        reply.xattr(statistics.toString().getBytes(StandardCharsets.UTF_8), get.size());
        return 0;
      }
      if (pending.isPresent()) {
        pending.get().awaitPredecessors(header.unique());
      }
      handler.handle(header, operation, reply);
      statistics.countBytes(operation, reply);
      return 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Errno.EINTR.number();
    } catch (FuseException e) {
      return e.errno().number();
    } catch (RuntimeException | Error e) {
      return internalError(header, e);
    }
  }

  /// Maps an unexpected error to EIO. Every request needs a reply, or its caller hangs forever.
  private int internalError(RequestHeader header, Throwable reason) {
    statistics.countInternal();
    try {
      log.accept("internal error in " + Statistics.name(header.opcode()) + ": " + reason);
    } catch (OutOfMemoryError e) {
      // Skip logging; the reply must still be sent.
    }
    return Errno.EIO.number();
  }

  /// Returns whether the opcode has no reply.
  private static boolean isOneWay(int opcode) {
    return opcode == Opcode.FORGET.number()
        || opcode == Opcode.BATCH_FORGET.number()
        || opcode == Opcode.INTERRUPT.number();
  }

  /// Waits until the file system is unmounted and all threads have exited.
  ///
  /// @return false on timeout
  public boolean awaitTermination(Duration timeout) throws InterruptedException {
    return running.orElseThrow().await(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// Closes the channels, failing all pending requests.
  public void close() {
    disconnected = true;
    deferred.interruptAll();
    try {
      kernelCache.drainNotifications();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    channels.forEach(FuseChannel::close);
  }
}
