package io.skerry.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a lagging follower catches up despite slow log application or an unreadable leader
/// snapshot.
@Tag("e2e")
@Timeout(120)
final class FollowerCatchUpTest {
  @TempDir private Path directory;
  private TestCluster cluster;
  private int leader;
  private int follower;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(directory);
    leader = cluster.leader();
    follower = TestCluster.others(leader).getFirst();
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      cluster.stop(i);
    }
  }

  private List<File> files(int server, String dir) throws IOException {
    try (Stream<Path> all = Files.walk(cluster.directory(server).resolve(dir))) {
      return all.map(Path::toFile).filter(File::isFile).toList();
    }
  }

  @Test
  void slowFollowerLimitsUnappliedEntries() throws Exception {
    CompletableFuture<Void> resume = new CompletableFuture<>();
    cluster.replica(follower).onApplying((index, changes) -> resume.join());
    try {
      for (int i = 0; i < 90; i++) {
        cluster.commit(mebibyte(i));
      }
      long logged = files(follower, NodeTuning.LOG).stream().mapToLong(File::length).sum();
      assertTrue(logged < 72 << 20, () -> logged + " bytes of unapplied log");
    } finally {
      resume.complete(null);
    }
    cluster.commit(TestCluster.putUserGroup("last", 1));
    assertTrue(cluster.awaitConvergence().contains(new UserGroup("last", 1)));
  }

  private static Submission mebibyte(int seed) {
    byte[] bytes = new byte[1 << 20];
    new Random(seed).nextBytes(bytes);
    Command command =
        state -> {
          state.put(new InlineBytes(ChunkId.of(1, 1, 1), bytes));
          return Outcome.done(0L);
        };
    return new Submission(Caller.SERVICE, Optional.empty(), command);
  }

  @Test
  void p7UnreadableSnapshotIsRecreated() throws Exception {
    cluster.stop(follower);
    cluster.wipe(follower);
    for (int round = 0; round < 2; round++) {
      cluster.commit(TestCluster.putUserGroup("round", round));
      assertTrue(cluster.replica(leader).snapshot().get(60, TimeUnit.SECONDS));
    }
    cluster.commit(TestCluster.putUserGroup("late", 1));
    for (File file : files(leader, NodeTuning.SNAPSHOT)) {
      if (file.getName().endsWith(".sst")) {
        Files.delete(file.toPath());
      }
    }

    cluster.start(follower);
    assertEquals(2, cluster.awaitConvergence().size());
  }
}
