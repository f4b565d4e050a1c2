package io.skerry.metadata.maintenance.gc;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.gc.TrimFeed;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.GroupSettings;
import io.skerry.metadata.raft.TestPki;
import io.skerry.metadata.raft.TestPorts;
import io.skerry.metadata.raft.transport.RaftTransport;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.View;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.MutualTls;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the byte limit of the change feed.
class FeedSizeTrackerTest {
  private static final FeedRetention RETENTION = new FeedRetention(Long.MAX_VALUE, 200);
  private static final long BYTES = RETENTION.maxBytes();

  private final MetadataFixture fixture = new MetadataFixture();
  private final FeedSizeTracker tracker = new FeedSizeTracker(NAMESPACE, BYTES);

  private void createFiles(String prefix, int count) {
    for (int i = 0; i < count; i++) {
      fixture.createFile(ALICE, prefix + i, 0644);
    }
  }

  /// Creates ten nested directories with long names and returns the path.
  private String createDeepPath() {
    StringBuilder path = new StringBuilder();
    for (int i = 0; i < 10; i++) {
      fixture.mkdir(ALICE, path.append("d".repeat(250)).toString(), 0755);
      path.append('/');
    }
    return path.toString();
  }

  private int trimAndCount(FeedSizeTracker sizeTracker, int maxRows) {
    sizeTracker.measure(fixture.store(), maxRows);
    fixture.runOk(new TrimFeed(NAMESPACE, sizeTracker.trimThrough()));
    return fixture.store().all(FeedBatch.class).size();
  }

  @Test
  void onlyLargeEventsEvictOlderEvents() {
    createFiles("f", 200);
    assertEquals(200, trimAndCount(tracker, 1_000));
    assertEquals(0, tracker.measure(fixture.store(), 1_000), "each row is measured only once");

    createFiles(createDeepPath(), 100);
    int remaining = trimAndCount(tracker, 1_000);
    assertTrue(remaining * 2_500L < BYTES && remaining * 3_200L > BYTES, remaining + " rows");
  }

  @Test
  void newLeaderMeasuresFeedIncrementally() {
    createFiles(createDeepPath(), 100);
    tracker.measure(fixture.store(), 1_000);
    FeedSizeTracker next = new FeedSizeTracker(NAMESPACE, BYTES);

    assertEquals(110, trimAndCount(next, 1));
    for (int step = 0; step < 3; step++) {
      trimAndCount(next, 1);
    }
    assertTrue(next.trimThrough() > 0);
    assertEquals(tracker.trimThrough(), next.trimThrough());
  }

  /// The events are within the age and count limits, so only the byte limit applies.
  @Test
  void leaderTrimsFeedToByteLimit(@TempDir Path directory) throws Exception {
    String self = "127.0.0.1:" + TestPorts.next();
    MutualTls tls = TestPki.shared("skerry-test").identity(Role.METADATA, "m1");
    GroupSettings settings =
        new GroupSettings(1, "skerry-test", 7, directory, self, List.of(self), 300, failure -> {})
            .withReserve(0);
    try (RaftTransport transport = new RaftTransport(tls, self, 6);
        GroupReplica replica = GroupReplica.start(settings, transport)) {
      await().atMost(Duration.ofSeconds(30)).until(replica::isLeader);
      ServiceCommands.submit(replica, MetadataFixture.clusterMapImport(1));
      String path = "";
      for (int depth = 0; depth < 40; depth++) {
        path += "/" + "d".repeat(250);
        ServiceCommands.submit(
            replica,
            new MakeDirectory(fixture.tick(), ALICE, MetadataFixture.at(path), Mode.of(0755)));
      }
      assertTrue(feedBytes(replica) > BYTES);

      new FeedTrimmer(replica, RETENTION, InstantSource.system()).run();
      long remaining = feedBytes(replica);
      assertTrue(remaining <= BYTES && remaining > BYTES * 3 / 4, remaining + " bytes");
    }
  }

  private static long feedBytes(GroupReplica replica) {
    try (View view = replica.appliedView()) {
      List<FeedBatch> rows = view.scan(FeedBatch.after(NAMESPACE, 0), Integer.MAX_VALUE);
      return rows.stream().mapToLong(FeedBatch::bytes).sum();
    }
  }
}
