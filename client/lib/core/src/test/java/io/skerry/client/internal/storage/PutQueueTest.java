package io.skerry.client.internal.storage;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.fake.FakeStorage;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.layout.WriteQuorum;
import io.skerry.proto.rpc.PutRequest;
import io.skerry.proto.rpc.WriteHeader;
import io.skerry.proto.types.ChunkId;
import io.skerry.transport.marshal.BulkMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests when the chunks of separate writers are sent. The node never responds.
final class PutQueueTest {
  private final StorageFixture fixture = new StorageFixture();
  private final FakeStorage node = fixture.storage(1);
  private final ChunkReplica member = fixture.member(1, "a", /* up= */ true);
  private final ChunkUpload upload = uploadWithoutReplicas();
  private final ManualTimer loop = new ManualTimer();
  private final PutQueue queue = new PutQueue(fixture.nodes(), loop);

  /// Runs a delayed task only when the test asks for it.
  private static final class ManualTimer extends ScheduledThreadPoolExecutor {
    private Runnable delayed = () -> {};

    ManualTimer() {
      super(1);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
      if (delay > 0) {
        delayed = task;
      }
      return super.schedule(task, delay, TimeUnit.HOURS);
    }

    void expire() {
      execute(() -> delayed.run());
    }
  }

  PutQueueTest() throws Exception {
    node.setBehavior(Behavior.UNRESPONSIVE);
  }

  @AfterEach
  void stop() {
    fixture.close();
    loop.shutdownNow();
  }

  private ChunkUpload uploadWithoutReplicas() {
    WriteQuorum one = WriteQuorum.of(1);
    var located =
        new LocatedChunk(
            0, new ChunkId(1, 1), 1, 0, List.of(), 0, Optional.empty(), Optional.empty(), one);
    var requirements = new UploadRequirements(4_096, one, /* waitForAllReplicas= */ false);
    return ChunkUpload.start(located, fixture.nodes(), requirements);
  }

  private ReplicaStream<?> submit(int length) {
    var replica = new ReplicaStream<>(member, upload);
    var request = PutRequest.newBuilder().setHeader(WriteHeader.getDefaultInstance()).build();
    queue.submit(List.of(new PutQueue.Chunk(replica, List.of(BulkMessage.of(request)), length)));
    return replica;
  }

  private void awaitCalls(Integer... chunks) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertEquals(List.of(chunks), node.puts()));
  }

  @Test
  void writersShareTheCallAfterTheOneInFlight() {
    ReplicaStream<?> first = submit(1);
    awaitCalls(1);
    List<? extends ReplicaStream<?>> others = Stream.of(1, 1, 1).map(this::submit).toList();

    synchronized (upload.monitor()) {
      others.get(1).drop("not needed");
      first.drop("not needed");
    }

    awaitCalls(1, 2);
  }

  @Test
  void hungCallDelaysOthersOnlyUntilTheTimerOrAFullBatch() {
    submit(1);
    awaitCalls(1);
    submit(1);
    submit(1);
    loop.expire();
    awaitCalls(1, 2);

    for (int i = 0; i < 4; i++) {
      submit(ChunkUpload.MAX_PUT_BYTES);
    }
    awaitCalls(1, 2, 4);
  }
}
