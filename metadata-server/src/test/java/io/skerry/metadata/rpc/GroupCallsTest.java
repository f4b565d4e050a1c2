package io.skerry.metadata.rpc;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Context;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.GroupSettings;
import io.skerry.metadata.raft.TestPki;
import io.skerry.metadata.raft.TestPorts;
import io.skerry.metadata.raft.transport.RaftTransport;
import io.skerry.proto.types.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GroupCallsTest {
  private static final String CLUSTER = "skerry-test";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Test
  void aQueryIsSkippedOnceItsCallHasTimedOut(@TempDir Path directory) throws Exception {
    String self = "127.0.0.1:" + TestPorts.next();
    GroupSettings settings =
        new GroupSettings(0, CLUSTER, 7, directory, self, List.of(self), 300, _ -> {});
    try (var transport =
            new RaftTransport(TestPki.shared(CLUSTER).identity(Role.METADATA, "m1"), self, 6);
        var groups = new LocalGroups(GroupReplica.start(settings, transport), () -> 0, TIMEOUT);
        var timer = Executors.newSingleThreadScheduledExecutor();
        var callers = Executors.newVirtualThreadPerTaskExecutor();
        var expired = Context.current().withDeadlineAfter(0, TimeUnit.SECONDS, timer)) {
      await().atMost(TIMEOUT).until(groups.root()::isLeader);
      BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
      var leases = SessionLeases.of(groups, TIMEOUT, Duration.ZERO);
      var calls = new GroupCalls(_ -> queue::add, _ -> queue::add, leases);
      var runs = new AtomicInteger();

      var call =
          callers.submit(
              expired.wrap(() -> calls.readApplied(groups.root(), _ -> runs.incrementAndGet())));
      assertInstanceOf(
          RpcException.class, assertThrows(ExecutionException.class, call::get).getCause());
      queue.take().run();

      assertEquals(0, runs.get());
    }
  }
}
