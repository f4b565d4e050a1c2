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
import org.junit.jupiter.api.Test;

/// The server between a kernel made of two queues and a handler that knows one name.
final class FuseServerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int MAX_RESPONSE_BYTES = 4_096;
  private static final int ENDLESS = 6;

  private final Kernel kernel = new Kernel();
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final CompletableFuture<StalePages.Range> old = new CompletableFuture<>();
  private final FuseServer server = new FuseServer(kernel, Duration.ZERO, this::handle, log::add);

  /// What the server reads from and writes to.
  private static final class Kernel implements FuseChannel {
    private final BlockingQueue<MemorySegment> requests = new LinkedBlockingQueue<>();
    private final BlockingQueue<MemorySegment> responses = new LinkedBlockingQueue<>();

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

    void end(int threads) {
      for (int i = 0; i < threads; i++) {
        requests.add(MemorySegment.ofArray(new byte[0]));
      }
    }
  }

  private void handle(RequestHeader header, Operation operation, Reply reply) throws FuseException {
    switch (operation) {
      case Operation.ReadLink _ -> reply.bytes(new byte[header.node() == ENDLESS ? 4_096 : 1]);
      case Operation.RemoveDirectory _ -> throw new OutOfMemoryError("no room");
      case Operation.Access _ -> throw new IllegalStateException("a bug");
      case Operation.GetAttributes _ ->
          reply.int64(7).invalidatePagesFirst(header.node(), told -> told.accept(old.join()));
      case Operation.Forget _ -> reply.int64(header.node());
      default -> throw new FuseException(Errno.ENOENT);
    }
  }

  private static Bytes init(int major, int minor) {
    return new Bytes().int32(major).int32(minor).int32(131_072).int32(-1).int32(-1);
  }

  private MemorySegment asked(MemorySegment request) throws InterruptedException {
    kernel.requests.add(request);
    return kernel.responses.take();
  }

  private static int error(MemorySegment response) {
    return -response.get(Layouts.INT, 4);
  }

  private void start() throws IOException, InterruptedException {
    kernel.requests.add(init(7, 40).request(Opcode.INIT.number(), 1, 0));
    server.start(2);
    MemorySegment agreed = kernel.responses.take();
    assertEquals(80, agreed.byteSize());
    assertEquals(7, agreed.get(Layouts.INT, 16));
    assertEquals(1 << 20, agreed.get(Layouts.INT, 36));
    assertEquals(1 << 4, agreed.get(Layouts.INT, 48), "of the upper flags, mappings");
  }

  @Test
  void answersThatWaitForADropTakeNoThreadAndFollowIt() throws Exception {
    start();
    for (int unique = 2; unique <= 4; unique++) { // more than there are threads
      kernel.requests.add(
          new Bytes().int64(0).int64(0).request(Opcode.GETATTR.number(), unique, 9));
    }
    MemorySegment response = asked(new Bytes().request(Opcode.READLINK.number(), 42, 5));
    assertEquals(42, response.get(Layouts.LONG, 8));
    old.complete(new StalePages.Range(100, 4_096));
    int notices = 0;
    for (int responses = 0; responses < 3; ) {
      MemorySegment next = kernel.responses.take();
      if (next.get(Layouts.LONG, 8) == 0) {
        assertEquals(9, next.get(Layouts.LONG, 16));
        assertEquals(100, next.get(Layouts.LONG, 24));
        assertEquals(3_996, next.get(Layouts.LONG, 32));
        notices++;
      } else {
        assertEquals(7, next.get(Layouts.LONG, 16));
        responses++;
        assertTrue(responses <= notices);
      }
    }
    kernel.end(2);
  }

  @Test
  void requestsAreAnsweredUntilItIsUnmounted() throws Exception {
    start();
    MemorySegment response = asked(new Bytes().request(Opcode.READLINK.number(), 42, 5));
    assertEquals(17, response.get(Layouts.INT, 0));
    assertEquals(0, error(response));
    assertEquals(42, response.get(Layouts.LONG, 8));
    response = asked(new Bytes().text("no").request(Opcode.LOOKUP.number(), 43, 1));
    assertEquals(Errno.ENOENT.number(), error(response));
    assertEquals(16, response.byteSize());
    kernel.end(2);
    assertTrue(server.awaitTermination(TIMEOUT));
  }

  @Test
  void whatIsNotSupportedIsCounted() throws Exception {
    start();
    for (int opcode : new int[] {Opcode.SETUPMAPPING.number(), 63, 100_000, -1}) {
      assertEquals(Errno.ENOSYS.number(), error(asked(new Bytes().int64(0).request(opcode, 5, 1))));
    }
    assertEquals(
        Errno.ENOTTY.number(), error(asked(new Bytes().request(Opcode.IOCTL.number(), 6, 1))));
    String line = server.statistics().toString();
    assertTrue(line.contains("SETUPMAPPING=1"), line);
    assertTrue(line.contains("other opcodes=2"), line);
    kernel.end(2);
  }

  @Test
  void malformedRequestsAndBugsAreErrors() throws Exception {
    start();
    assertEquals(
        Errno.EINVAL.number(), error(asked(new Bytes().request(Opcode.LOOKUP.number(), 7, 1))));
    MemorySegment longer = new Bytes().int32(99).request(Opcode.READLINK.number(), 8, 1);
    longer.set(Layouts.INT, 0, 40);
    assertEquals(Errno.EINVAL.number(), error(asked(longer)));
    kernel.requests.add(MemorySegment.ofArray(new byte[7]));
    assertEquals(
        Errno.EIO.number(),
        error(asked(new Bytes().int64(4).request(Opcode.ACCESS.number(), 9, 1))));
    assertTrue(log.stream().anyMatch(line -> line.contains("a bug")), log.toString());
    kernel.end(2);
    assertTrue(server.awaitTermination(TIMEOUT));
    String line = server.statistics().toString();
    assertTrue(line.contains("3 malformed, 1 internal"), line);
  }

  /// More of each than there are threads.
  @Test
  void noAnswerAndNoErrorEndsAThread() throws Exception {
    start();
    for (int i = 0; i < 3; i++) {
      MemorySegment refused = asked(new Bytes().request(Opcode.READLINK.number(), 12, ENDLESS));
      assertEquals(Errno.EIO.number(), error(refused));
      assertEquals(12, refused.get(Layouts.LONG, 8));
      assertEquals(
          Errno.EIO.number(),
          error(asked(new Bytes().text("d").request(Opcode.RMDIR.number(), 13, 1))));
    }
    assertEquals(0, error(asked(new Bytes().request(Opcode.READLINK.number(), 14, 5))));
    kernel.end(2);
    assertTrue(server.awaitTermination(TIMEOUT));
  }

  @Test
  void whatIsForgottenGetsNoAnswer() throws Exception {
    start();
    kernel.requests.add(new Bytes().int64(1).request(Opcode.FORGET.number(), 10, 5));
    kernel.requests.add(new Bytes().int64(1).request(Opcode.INTERRUPT.number(), 11, 0));
    kernel.end(2);
    assertTrue(server.awaitTermination(TIMEOUT));
    assertTrue(kernel.responses.isEmpty());
  }

  @Test
  void aKernelThatIsTooOldIsRefused() {
    kernel.requests.add(init(7, 19).request(Opcode.INIT.number(), 1, 0));
    IOException refused = assertThrows(IOException.class, () -> server.start(1));
    assertTrue(refused.toString().contains("7.31 is needed"), refused.toString());
  }

  @Test
  void aNewerKernelHearsOurVersionFirst() throws Exception {
    kernel.requests.add(init(8, 0).request(Opcode.INIT.number(), 1, 0));
    kernel.requests.add(init(7, 31).request(Opcode.INIT.number(), 2, 0));
    server.start(1);
    List<Integer> minors = new ArrayList<>();
    minors.add(kernel.responses.take().get(Layouts.INT, 20));
    minors.add(kernel.responses.take().get(Layouts.INT, 20));
    assertEquals(List.of(36, 31), minors);
    assertFalse(server.awaitTermination(Duration.ZERO));
    kernel.end(1);
    assertTrue(server.awaitTermination(TIMEOUT));
  }
}
