package io.skerry.fuse.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// Tests the server with a fake kernel and a minimal request handler.
final class FuseServerTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_RESPONSE_BYTES = 4_096;
  private static final int OVERSIZED_LINK_NODE = 6;

  private final FakeKernel kernel = new FakeKernel();
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final CompletableFuture<StalePages.Range> staleRange = new CompletableFuture<>();
  private final FuseServer server = new FuseServer(kernel, Duration.ZERO, this::handle, log::add);

  /// A FUSE channel backed by two queues.
  private static final class FakeKernel implements FuseChannel {
    private final BlockingQueue<MemorySegment> requests = new LinkedBlockingQueue<>();
    private final BlockingQueue<MemorySegment> responses = new LinkedBlockingQueue<>();
    private int pageBytes = 4096;

    @Override
    public int pageBytes() {
      return pageBytes;
    }

    @Override
    public long read(MemorySegment request) throws IOException {
      try {
        MemorySegment next = requests.take();
        MemorySegment.copy(next, 0, request, 0, next.byteSize());
        return next.byteSize() == 0 ? -1 : next.byteSize();
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
    }

    @Override
    public boolean write(MemorySegment response) throws IOException {
      if (response.byteSize() > MAX_RESPONSE_BYTES) {
        throw new IOException("Invalid argument");
      }
      return responses.add(MemorySegment.ofArray(response.toArray(ValueLayout.JAVA_BYTE)));
    }

    @Override
    public FuseChannel openClone() {
      return this;
    }

    @Override
    public FuseChannel sharedView() {
      return this;
    }

    @Override
    public void close() {}

    void unmount(int threads) {
      for (int i = 0; i < threads; i++) {
        requests.add(MemorySegment.ofArray(new byte[0]));
      }
    }
  }

  private void handle(RequestHeader header, Operation operation, Reply reply) throws FuseException {
    switch (operation) {
      case Operation.ReadLink _ ->
          reply.bytes(new byte[header.node() == OVERSIZED_LINK_NODE ? 4_096 : 1]);
      case Operation.RemoveDirectory _ -> throw new OutOfMemoryError("injected failure");
      case Operation.Access _ -> throw new IllegalStateException("a bug");
      case Operation.GetAttributes _ ->
          reply
              .int64(7)
              .invalidatePagesFirst(header.node(), notifier -> notifier.accept(staleRange.join()));
      case Operation.Unlink _ -> staleRange.join();
      case Operation.Forget _ -> reply.int64(header.node());
      default -> throw new FuseException(Errno.ENOENT);
    }
  }

  private static RequestBuilder init(int major, int minor) {
    return new RequestBuilder().int32(major).int32(minor).int32(131_072).int32(-1).int32(-1);
  }

  private MemorySegment call(MemorySegment request) throws InterruptedException {
    kernel.requests.add(request);
    return kernel.responses.take();
  }

  private static int error(MemorySegment response) {
    return -response.get(Layouts.INT, 4);
  }

  private void start() throws IOException, InterruptedException {
    kernel.requests.add(init(7, 40).request(Opcode.INIT.number(), 1, 0));
    server.start(2);
    MemorySegment initReply = kernel.responses.take();
    assertEquals(80, initReply.byteSize());
    assertEquals(7, initReply.get(Layouts.INT, 16));
    assertEquals(1 << 20, initReply.get(Layouts.INT, 36));
    assertEquals(
        1 << 4, initReply.get(Layouts.INT, 48), "flags2 must contain only DIRECT_IO_ALLOW_MMAP");
  }

  @Test
  void deferredRepliesFollowInvalidationWithoutBlockingThreads() throws Exception {
    start();
    for (int unique = 2; unique <= 4; unique++) { // more requests than threads
      kernel.requests.add(
          new RequestBuilder().int64(0).int64(0).request(Opcode.GETATTR.number(), unique, 9));
    }
    MemorySegment response = call(new RequestBuilder().request(Opcode.READLINK.number(), 42, 5));
    assertEquals(42, response.get(Layouts.LONG, 8));
    staleRange.complete(new StalePages.Range(100, 4_096));
    int notifications = 0;
    for (int responses = 0; responses < 3; ) {
      MemorySegment next = kernel.responses.take();
      if (next.get(Layouts.LONG, 8) == 0) {
        assertEquals(9, next.get(Layouts.LONG, 16));
        assertEquals(100, next.get(Layouts.LONG, 24));
        assertEquals(3_996, next.get(Layouts.LONG, 32));
        notifications++;
      } else {
        assertEquals(7, next.get(Layouts.LONG, 16));
        responses++;
        assertTrue(responses <= notifications);
      }
    }
    kernel.unmount(2);
  }

  @Test
  void killedCallersAreReleasedWhileAllThreadsAreBlocked() throws Exception {
    AtomicBoolean killed = new AtomicBoolean(true);
    kernel.requests.add(init(7, 40).request(Opcode.INIT.number(), 1, 0));
    server.startKillable(1, _ -> killed.get());
    kernel.responses.take();
    for (int unique = 2; unique <= 4; unique++) {
      MemorySegment response =
          call(new RequestBuilder().text("f").request(Opcode.UNLINK.number(), unique, 5));
      assertEquals(Errno.EINTR.number(), error(response));
    }
    killed.set(false);
    staleRange.complete(new StalePages.Range(0, 1));
    MemorySegment next = call(new RequestBuilder().request(Opcode.READLINK.number(), 42, 5));
    assertEquals(42, next.get(Layouts.LONG, 8), "abandoned requests get no second reply");
    assertEquals(0, error(next));
    kernel.unmount(2);
  }

  @Test
  void servesRequestsUntilUnmounted() throws Exception {
    start();
    MemorySegment response = call(new RequestBuilder().request(Opcode.READLINK.number(), 42, 5));
    assertEquals(17, response.get(Layouts.INT, 0));
    assertEquals(0, error(response));
    assertEquals(42, response.get(Layouts.LONG, 8));
    response = call(new RequestBuilder().text("no").request(Opcode.LOOKUP.number(), 43, 1));
    assertEquals(Errno.ENOENT.number(), error(response));
    assertEquals(16, response.byteSize());
    kernel.unmount(2);
    assertTrue(server.awaitTermination(TIMEOUT));
  }

  @Test
  void countsUnsupportedOpcodes() throws Exception {
    start();
    for (int opcode : new int[] {Opcode.SETUPMAPPING.number(), 63, 100_000, -1}) {
      assertEquals(
          Errno.ENOSYS.number(), error(call(new RequestBuilder().int64(0).request(opcode, 5, 1))));
    }
    assertEquals(
        Errno.ENOTTY.number(),
        error(call(new RequestBuilder().request(Opcode.IOCTL.number(), 6, 1))));
    String line = server.statistics().toString();
    assertTrue(line.contains("SETUPMAPPING=1"), line);
    assertTrue(line.contains("other opcodes=2"), line);
    kernel.unmount(2);
  }

  @Test
  void malformedRequestsAndBugsAreErrors() throws Exception {
    start();
    assertEquals(
        Errno.EINVAL.number(),
        error(call(new RequestBuilder().request(Opcode.LOOKUP.number(), 7, 1))));
    MemorySegment longer = new RequestBuilder().int32(99).request(Opcode.READLINK.number(), 8, 1);
    longer.set(Layouts.INT, 0, 40);
    assertEquals(Errno.EINVAL.number(), error(call(longer)));
    kernel.requests.add(MemorySegment.ofArray(new byte[7]));
    assertEquals(
        Errno.EIO.number(),
        error(call(new RequestBuilder().int64(4).request(Opcode.ACCESS.number(), 9, 1))));
    assertTrue(log.stream().anyMatch(line -> line.contains("a bug")), log.toString());
    kernel.unmount(2);
    assertTrue(server.awaitTermination(TIMEOUT));
    String line = server.statistics().toString();
    assertTrue(line.contains("3 malformed, 1 internal"), line);
  }

  /// Triggers each failure more often than there are handler threads.
  @Test
  void threadsSurviveRejectedRepliesAndErrors() throws Exception {
    start();
    for (int i = 0; i < 3; i++) {
      MemorySegment failure =
          call(new RequestBuilder().request(Opcode.READLINK.number(), 12, OVERSIZED_LINK_NODE));
      assertEquals(Errno.EIO.number(), error(failure));
      assertEquals(12, failure.get(Layouts.LONG, 8));
      assertEquals(
          Errno.EIO.number(),
          error(call(new RequestBuilder().text("d").request(Opcode.RMDIR.number(), 13, 1))));
    }
    assertEquals(0, error(call(new RequestBuilder().request(Opcode.READLINK.number(), 14, 5))));
    kernel.unmount(2);
    assertTrue(server.awaitTermination(TIMEOUT));
  }

  @Test
  void forgetAndInterruptGetNoReply() throws Exception {
    start();
    kernel.requests.add(new RequestBuilder().int64(1).request(Opcode.FORGET.number(), 10, 5));
    kernel.requests.add(new RequestBuilder().int64(1).request(Opcode.INTERRUPT.number(), 11, 0));
    kernel.unmount(2);
    assertTrue(server.awaitTermination(TIMEOUT));
    assertTrue(kernel.responses.isEmpty());
  }

  @Test
  void rejectsOldKernel() {
    kernel.requests.add(init(7, 19).request(Opcode.INIT.number(), 1, 0));
    IOException failure = assertThrows(IOException.class, () -> server.start(1));
    assertTrue(failure.toString().contains("7.31 or later is required"), failure.toString());
  }

  @Test
  void largePagesDoNotAllowReadsBeyondTheReplyBuffer() throws Exception {
    kernel.pageBytes = 65_536;
    kernel.requests.add(init(7, 31).request(Opcode.INIT.number(), 1, 0));
    server.start(1);
    int maxPages = kernel.responses.take().get(ValueLayout.JAVA_SHORT_UNALIGNED, 44);
    assertEquals(Negotiation.MAX_DATA_BYTES, maxPages * kernel.pageBytes);
    kernel.unmount(1);
    assertTrue(server.awaitTermination(TIMEOUT));
  }

  @Test
  void renegotiatesWithNewerMajorVersion() throws Exception {
    kernel.requests.add(init(8, 0).request(Opcode.INIT.number(), 1, 0));
    kernel.requests.add(init(7, 31).request(Opcode.INIT.number(), 2, 0));
    server.start(1);
    List<Integer> minors = new ArrayList<>();
    minors.add(kernel.responses.take().get(Layouts.INT, 20));
    minors.add(kernel.responses.take().get(Layouts.INT, 20));
    assertEquals(List.of(36, 31), minors);
    assertFalse(server.awaitTermination(Duration.ZERO));
    kernel.unmount(1);
    assertTrue(server.awaitTermination(TIMEOUT));
  }
}
