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
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Serves one mount with a fixed number of threads, each with its own channel, request buffer and
/// reply buffer. A thread reads the next request only after handling the previous one, so pending
/// requests queue in the kernel.
public final class FuseServer {
  /// The maximum payload plus space for headers, names and fixed fields.
  private static final int BUFFER_BYTES = Negotiation.MAX_DATA_BYTES + 8192;

  private static final int PAGE_BYTES = 4096;

  private final FuseChannel wire;
  private final Duration staleness;
  private final RequestHandler handler;
  private final Consumer<String> log;
  private final Statistics statistics = new Statistics();
  private final KernelCache memory;
  private final DeferredReplies later = new DeferredReplies();
  private final List<FuseChannel> wires = new ArrayList<>();
  private Optional<CountDownLatch> running = Optional.empty();

  /// @param staleness how long the kernel may cache dentries and attributes without revalidation
  /// @param log receives warnings and errors
  public FuseServer(
      FuseChannel wire, Duration staleness, RequestHandler handler, Consumer<String> log) {
    this.wire = wire;
    this.staleness = staleness;
    this.handler = handler;
    this.log = log;
    this.memory = new KernelCache(wire, System::nanoTime);
  }

  public KernelCache memory() {
    return memory;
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
      FuseChannel own = i == 0 ? wire : wire.another();
      wires.add(own);
      Thread.ofPlatform()
          .name("fuse-" + i)
          .daemon()
          .start(
              () -> {
                try {
                  serve(own);
                } finally {
                  latch.countDown();
                }
              });
    }
  }

  private void negotiate() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = arena.allocate(BUFFER_BYTES, PAGE_BYTES);
      Reply reply = new Reply(arena.allocate(BUFFER_BYTES, PAGE_BYTES), staleness);
      while (true) {
        long length = wire.read(request);
        if (length < 0) {
          throw new IOException("unmounted before the FUSE handshake completed");
        }
        if (agreed(request.asSlice(0, length), reply)) {
          return;
        }
      }
    }
  }

  private boolean agreed(MemorySegment request, Reply reply) throws IOException {
    if (request.byteSize() < RequestHeader.BYTES) {
      throw new IOException("FUSE INIT request is too short");
    }
    RequestHeader header = RequestHeader.of(request);
    reply.clear(memory.moment());
    try {
      if (header.opcode() != Opcode.INIT.number()) {
        wire.write(reply.finished(header.unique(), Errno.EIO.number()));
        return false;
      }
      Optional<Negotiation> offer = Negotiation.of(request.asSlice(RequestHeader.BYTES));
      if (offer.isEmpty()) {
        Negotiation.answerMajor(reply);
        wire.write(reply.finished(header.unique(), 0));
        return false;
      }
      if (!offer.get().supported()) {
        throw new IOException(
            "the kernel supports FUSE "
                + offer.get().major()
                + '.'
                + offer.get().minor()
                + "; 7."
                + Negotiation.MIN_MINOR
                + " or later is required (Linux 5.4)");
      }
      handler.begin(offer.get().mapsDirectHandles());
      offer.get().answer(reply, !staleness.isZero(), handler.lendsListings());
      wire.write(reply.finished(header.unique(), 0));
      return true;
    } catch (FuseException e) {
      throw new IOException("malformed FUSE INIT request", e);
    }
  }

  private void serve(FuseChannel own) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = arena.allocate(BUFFER_BYTES, PAGE_BYTES);
      Reply reply = new Reply(arena.allocate(BUFFER_BYTES, PAGE_BYTES), staleness);
      for (long length = own.read(request); length >= 0; length = own.read(request)) {
        OptionalInt error = answer(request.asSlice(0, length), reply, own);
        if (error.isPresent()) {
          send(own, reply, RequestHeader.of(request).unique(), error.getAsInt());
        }
      }
    } catch (IOException e) {
      log.accept("FUSE handler thread exited: " + e.getMessage());
    }
  }

  /// Sends a reply. If the kernel rejects it, fails that request with EIO and continues serving
  /// others.
  private void send(FuseChannel own, Reply reply, long unique, int error) {
    try {
      memory.send(own, reply, unique, error);
    } catch (IOException e) {
      log.accept("the kernel rejected a reply: " + e.getMessage());
      if (error == 0) {
        send(own, reply, unique, Errno.EIO.number());
      }
    }
  }

  /// Decodes and handles one request, encoding the result into `reply`.
  ///
  /// @return the errno to send (0 on success), or empty if no reply is to be sent now
  private OptionalInt answer(MemorySegment request, Reply reply, FuseChannel own) {
    if (request.byteSize() < RequestHeader.BYTES) {
      statistics.countMalformed();
      return OptionalInt.empty();
    }
    RequestHeader header = RequestHeader.of(request);
    reply.clear(memory.moment());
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
        if (later.start(header.unique(), signals -> answerLater(header, lock, own, signals))) {
          return OptionalInt.empty();
        }
        error = Errno.ENOLCK.number();
      } else {
        error = handled(header, operation.get(), reply);
      }
    } catch (FuseException e) {
      statistics.countMalformed();
      error = e.errno().number();
    } catch (RuntimeException | Error e) {
      error = broken(header, e);
    }
    statistics.countAnswer(header.opcode());
    boolean none = silent(header.opcode()) || (error == 0 && putOff(header, reply, own));
    return none ? OptionalInt.empty() : OptionalInt.of(error);
  }

  /// Defers the reply if pages must be invalidated first, and returns whether it did.
  private boolean putOff(RequestHeader header, Reply reply, FuseChannel own) {
    Optional<Reply.Drop> drop = reply.drop();
    if (drop.isEmpty()) {
      return false;
    }
    byte[] response = reply.forLater();
    return later.start(
        header.unique(),
        _ -> {
          try (Arena arena = Arena.ofConfined()) {
            Reply same = new Reply(arena.allocate(PAGE_BYTES), staleness).bytes(response);
            send(own.shared(), same, header.unique(), dropped(header, drop.get()));
          }
        });
  }

  /// Handles a lock request on its own thread, where it may block.
  private void answerLater(
      RequestHeader header, Operation.SetLock lock, FuseChannel own, RequestInterrupts signals) {
    try (Arena arena = Arena.ofConfined()) {
      Reply reply = new Reply(arena.allocate(PAGE_BYTES), staleness, signals);
      int error = handled(header, lock, reply);
      statistics.countAnswer(header.opcode());
      if (error == 0 && reply.drop().isPresent()) {
        error = dropped(header, reply.drop().get());
      }
      send(own.shared(), reply, header.unique(), error);
    }
  }

  /// @return the errno for the reply, or 0
  private int dropped(RequestHeader header, Reply.Drop drop) {
    try {
      memory.drop(drop.node(), drop.pages());
      return 0;
    } catch (RuntimeException | Error e) {
      return broken(header, e);
    }
  }

  private Errno unsupported(int opcode) {
    if (statistics.countUnsupported(opcode)) {
      log.accept("unsupported FUSE operation: " + Statistics.name(opcode));
    }
    // For all other opcodes, ENOSYS makes the kernel use its own fallback.
    return opcode == Opcode.IOCTL.number() ? Errno.ENOTTY : Errno.ENOSYS;
  }

  private int handled(RequestHeader header, Operation operation, Reply reply) {
    if (operation instanceof Operation.Interrupt interrupt) {
      later.interrupt(interrupt.unique());
    }
    try {
      if (operation instanceof Operation.GetExtendedAttribute get
          && get.name().equals(Statistics.ATTRIBUTE)) {
        reply.value(statistics.toString().getBytes(StandardCharsets.UTF_8), get.size());
        return 0;
      }
      handler.handle(header, operation, reply);
      return 0;
    } catch (FuseException e) {
      return e.errno().number();
    } catch (RuntimeException | Error e) {
      return broken(header, e);
    }
  }

  /// Maps an unexpected error to EIO. Every request needs a reply, or its caller hangs forever.
  private int broken(RequestHeader header, Throwable reason) {
    statistics.countInternal();
    try {
      log.accept("internal error in " + Statistics.name(header.opcode()) + ": " + reason);
    } catch (OutOfMemoryError e) {
      // Skip logging; the reply must still be sent.
    }
    return Errno.EIO.number();
  }

  /// Returns whether the opcode has no reply.
  private static boolean silent(int opcode) {
    return opcode == Opcode.FORGET.number()
        || opcode == Opcode.BATCH_FORGET.number()
        || opcode == Opcode.INTERRUPT.number();
  }

  /// Waits until the file system is unmounted and all threads have exited.
  ///
  /// @return false on timeout
  public boolean awaitEnd(Duration timeout) throws InterruptedException {
    return running.orElseThrow().await(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// Closes the channels, failing all pending requests.
  public void close() {
    later.interruptAll();
    try {
      memory.endDrops();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    wires.forEach(FuseChannel::close);
  }
}
