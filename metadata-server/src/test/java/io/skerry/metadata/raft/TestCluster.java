package io.skerry.metadata.raft;

import static org.awaitility.Awaitility.await;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.rollback.Timeline;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.View;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.MutualTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// One Raft group on three in-process servers, each with its own port, certificate and directory.
final class TestCluster {
  static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String CLUSTER = "skerry-test";

  private final Path directory;
  private final List<String> addresses = new ArrayList<>();
  private final List<MutualTls> identities = new ArrayList<>();
  private final Map<Integer, TestServer> running = new HashMap<>();

  TestCluster(Path directory) throws IOException, GeneralSecurityException {
    this.directory = directory;
    TestPki pki = TestPki.shared(CLUSTER);
    for (int i = 0; i < 3; i++) {
      addresses.add("127.0.0.1:" + TestPorts.next());
      identities.add(pki.identity(Role.METADATA, "m" + (i + 1)));
    }
    for (int i = 0; i < 3; i++) {
      start(i);
    }
  }

  void start(int server) throws IOException {
    running.put(
        server,
        TestServer.start(
            CLUSTER, identities.get(server), directory(server), addresses.get(server), addresses));
  }

  void stop(int server) throws InterruptedException {
    TestServer stopped = running.remove(server);
    if (stopped != null) {
      stopped.stop();
    }
  }

  void wipe(int server) throws IOException {
    try (Stream<Path> paths = Files.walk(directory(server))) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  /// Copies the directory of a stopped server, and returns the copy.
  Path copy(int server) throws IOException {
    Path copy = Files.createTempDirectory(directory, "copy").resolve("group");
    try (Stream<Path> paths = Files.walk(directory(server))) {
      for (Path path : paths.toList()) {
        Files.copy(path, copy.resolve(directory(server).relativize(path)));
      }
    }
    return copy;
  }

  void restore(int server, Path copy) throws IOException {
    wipe(server);
    Files.move(copy, directory(server));
  }

  Path directory(int server) {
    return directory.resolve("m" + (server + 1));
  }

  String address(int server) {
    return addresses.get(server);
  }

  TestServer server(int server) {
    TestServer found = running.get(server);
    if (found == null) {
      throw new IllegalStateException("server " + server + " is stopped");
    }
    return found;
  }

  GroupReplica replica(int server) {
    return server(server).replica();
  }

  /// Waits until one of the given servers is leader and returns it, preferring the highest term.
  int leader(List<Integer> among) {
    return await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .until(
            () ->
                among.stream()
                    .filter(i -> running.containsKey(i) && replica(i).isLeader())
                    .max(Comparator.comparingLong(i -> replica(i).term())),
            Optional::isPresent)
        .orElseThrow();
  }

  int leader() {
    return leader(List.copyOf(running.keySet()));
  }

  static List<Integer> others(int server) {
    return Stream.of(0, 1, 2).filter(i -> i != server).toList();
  }

  /// Partitions a server from the other two, or reconnects it.
  void isolate(int server, boolean isolated) {
    for (int other : others(server)) {
      server(server).transport().block(addresses.get(other), isolated);
      server(other).transport().block(addresses.get(server), isolated);
    }
  }

  /// Commits through the current leader, retrying until the timeout.
  Committed commit(Submission submission) {
    return await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .ignoreExceptions()
        .until(() -> replica(leader()).submit(submission).get(5, TimeUnit.SECONDS), done -> true);
  }

  static Submission putUserGroup(String name, int gid) {
    Command command =
        state -> {
          state.put(new UserGroup(name, gid));
          return Outcome.done((long) gid);
        };
    return new Submission(Caller.SERVICE, Optional.empty(), command);
  }

  /// Waits for all running servers to catch up, asserts that their rows are equal, and returns the
  /// rows.
  List<Row> awaitConvergence() {
    long index = replica(leader()).appliedIndex();
    for (int i : running.keySet()) {
      await().atMost(TIMEOUT).until(() -> replica(i).appliedIndex() >= index);
    }
    List<List<Row>> all = running.keySet().stream().map(this::rows).distinct().toList();
    if (all.size() != 1) {
      throw new AssertionError("replicas differ: " + all);
    }
    return all.get(0);
  }

  private List<Row> rows(int server) {
    List<Row> rows = new ArrayList<>();
    try (View view = replica(server).appliedView()) {
      for (Table table : Table.values()) {
        rows.addAll(view.scan(RowRange.all(table, new byte[0]), Integer.MAX_VALUE));
      }
    }
    // Each term adds these.
    rows.removeIf(row ->
        row instanceof Timeline || (row instanceof Counter it && it.kind() != Counter.Kind.UID));
    return rows;
  }
}
