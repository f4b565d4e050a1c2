package io.skerry.testkit.consistency;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.LeaderHints;
import io.skerry.client.error.SkerryException;
import io.skerry.localcluster.proxy.FaultProxy;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.ExclusiveCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestJvm;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StatPoller;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// P2 with client metadata caches (ADR 0012): every client sees a completed change, even if it was
/// paused or partitioned while it had the old value cached.
@ExclusiveCluster
@Order(2)
class P2DelegationTest {
  private static final int DATA_GROUP = 1;
  private static final long CACHE_BYTES = 8 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// One 600 ms delegation lease plus slack for load or an election; well below the session lease.
  private static final long MAX_WAIT_MILLIS = 10_000;

  /// Maximum number of attempts for checks that a machine stall or an election can disturb.
  private static final int MAX_ATTEMPTS = 3;

  private static LocalCluster cluster;

  @BeforeAll
  static void start(LocalCluster given) {
    cluster = given;
  }

  private static Skerry cachingClient() {
    return Skerry.connect(cluster.config("alice", "a").withMetadataCacheBytes(CACHE_BYTES));
  }

  private static void create(Skerry client, String path) throws SkerryException {
    client.files().create(path, CreateOptions.defaults()).close();
  }

  private static int mode(Skerry client, String path) throws SkerryException {
    return client.files().stat(path).mode();
  }

  /// Repeats a lookup until it hits the cache.
  private static void awaitCached(Skerry client, String path) {
    awaitCached(client, () -> client.files().exists(path));
  }

  private static void awaitCached(Skerry client, Callable<?> lookup) {
    long before = client.metadataCache().hits();
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> {
          lookup.call();
          return client.metadataCache().hits() > before;
        });
  }

  @Test
  void changesAreImmediatelyVisibleToOtherClients() throws SkerryException {
    try (Skerry one = cachingClient();
        Skerry other = cachingClient()) {
      one.files().createDirectory("/demo/both", 0755);
      create(one, "/demo/both/f");
      // A client whose lease expired during a stall receives no recall, so repeat if necessary.
      for (int i = 0; i < 4 || !wasRecalled(one) || !wasRecalled(other); i++) {
        assertTrue(i < 4 * MAX_ATTEMPTS, "no delegation was recalled");
        Skerry writer = i % 2 == 0 ? one : other;
        awaitCached(one, "/demo/both/f");
        awaitCached(other, "/demo/both/f");
        writer.files().setMode("/demo/both/f", 0600 + i);
        assertEquals(0600 + i, mode(one, "/demo/both/f"));
        assertEquals(0600 + i, mode(other, "/demo/both/f"));
      }
    }
  }

  private static boolean wasRecalled(Skerry client) {
    return client.metadataCache().recalls() > 0;
  }

  @Test
  void xattrsAndAclsAreCachedUntilModified() throws SkerryException {
    String path = "/demo/tagged";
    try (Skerry one = cachingClient();
        Skerry other = cachingClient()) {
      FileAttributes seen = one.files().attributes();
      FileAttributes changed = other.files().attributes();
      create(other, path);

      awaitCached(one, () -> seen.list(path));
      changed.set(path, "user.a", new byte[] {1}, FileAttributes.SetMode.MUST_NOT_EXIST);
      assertEquals(List.of("user.a"), seen.list(path));

      awaitCached(one, () -> seen.get(path, "user.a"));
      changed.set(path, "user.a", new byte[] {2}, FileAttributes.SetMode.MUST_EXIST);
      assertArrayEquals(new byte[] {2}, seen.get(path, "user.a"));

      awaitCached(one, () -> seen.acl(path));
      other.files().setMode(path, 0400);
      assertEquals(0400, seen.acl(path).modeWithoutAcl());
    }
  }

  /// A client that allows stale reads is served at its own site (ADR 0005), even if all other
  /// servers are unresponsive. The client waits only one second for the local server, so the test
  /// retries after a timeout, but not after a wrong result.
  @Test
  void localFollowerServesStaleReadsWithoutQuorum() throws SkerryException {
    for (int tries = 1; !tryLocalFollowerRead("/demo/near" + tries); tries++) {
      assertTrue(tries < MAX_ATTEMPTS, "the local follower never served a read on its own");
    }
  }

  private static boolean tryLocalFollowerRead(String directory) throws SkerryException {
    try (Skerry writer = cluster.connect("alice")) {
      // Waits for any election caused by the previous attempt.
      writer.files().createDirectory(directory, 0755);
    }
    String local = cluster.awaitLeader(DATA_GROUP).equals("m1") ? "m2" : "m1";
    List<String> others = Stream.of("m1", "m2", "m3").filter(name -> !name.equals(local)).toList();
    ClientConfig config =
        cluster
            .config("alice", local.equals("m1") ? "a" : "b")
            .withMetadataCacheBytes(CACHE_BYTES)
            .withMetadataStaleness(Duration.ofSeconds(20))
            .withCallTimeout(Duration.ofSeconds(10));
    try (Skerry reader = Skerry.connect(config)) {
      create(reader, directory + "/own");
      create(reader, directory + "/f");
      await()
          .atMost(TIMEOUT)
          .until(() -> {
            assertTrue(reader.files().exists(directory + "/own"), "must see its own write");
            reader.files().exists(directory + '/' + reader.metadataCache().misses());
            return reader.metadataCache().followerReads() > 0
                || cluster.awaitLeader(DATA_GROUP).equals(local);
          });
      long before = reader.metadataCache().followerReads();
      others.forEach(cluster::pause);
      try {
        assertTrue(reader.files().exists(directory + "/f"));
        return reader.metadataCache().followerReads() > before;
      } catch (SkerryException e) {
        assertEquals(ErrorCode.UNAVAILABLE, e.errorCode());
        return false;
      } finally {
        others.forEach(cluster::resume);
      }
    }
  }

  @Test
  void createRenameAndChmodInvalidateCachedPaths() throws SkerryException {
    try (Skerry one = cachingClient();
        Skerry other = cachingClient()) {
      one.files().createDirectory("/demo/names", 0755);
      awaitCached(one, "/demo/names/x");
      create(other, "/demo/names/x");
      assertTrue(one.files().exists("/demo/names/x"));

      awaitCached(one, "/demo/names/x");
      other.files().rename("/demo/names", "/demo/moved", false);
      assertTrue(!one.files().exists("/demo/names/x"));
      assertTrue(one.files().exists("/demo/moved/x"));

      awaitCached(one, "/demo/moved/x");
      other.files().setMode("/demo/moved", 0);
      SkerryException refused =
          assertThrows(SkerryException.class, () -> one.files().stat("/demo/moved/x"));
      assertEquals(ErrorCode.PERMISSION_DENIED, refused.errorCode());
    }
  }

  @Test
  void opensAreCachedUntilFileIsWritten() throws IOException {
    try (Skerry one = cachingClient();
        Skerry other = cachingClient()) {
      Contents.write(one.files(), "/demo/content", Contents.of(1, 300_000));
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(20))
          .until(() -> {
            long before = one.metadataCache().hits();
            try (FileReader reader = one.files().open("/demo/content")) {
              return one.metadataCache().hits() > before && reader.read(0, new byte[1], 0, 1) == 1;
            }
          });
      Contents.overwrite(other.files(), "/demo/content", Contents.of(2, 200_000));
      assertArrayEquals(Contents.of(2, 200_000), Contents.read(one.files(), "/demo/content"));
    }
  }

  @Test
  void partitionedClientServesNoStaleReads() throws Exception {
    String leader = cluster.awaitLeader(DATA_GROUP);
    String address = address(leader);
    try (FaultProxy proxy = FaultProxy.inFrontOf(address);
        Skerry partitioned = Skerry.connect(proxiedConfig(proxy, address));
        Skerry writer = cluster.connect("alice")) {
      create(writer, "/demo/lonely");
      awaitCached(partitioned, "/demo/lonely");
      CompletableFuture<List<Sample>> samples = new CompletableFuture<>();
      Thread poller = Thread.ofPlatform().unstarted(() -> samples.complete(pollMode(partitioned)));
      proxy.dropReplies();
      poller.start();
      // The recall is never acknowledged, so only the expiry of the lease lets this return.
      writer.files().setMode("/demo/lonely", 0601);
      long changed = System.nanoTime();
      for (Sample sample : samples.get()) {
        if (sample.mode() != 0601) {
          assertTrue(sample.startNanos() < changed, "stale read after the change completed");
        }
      }
    }
  }

  private record Sample(long startNanos, int mode) {}

  /// Polls the file's mode until a request fails, for at most one call timeout.
  private static List<Sample> pollMode(Skerry client) {
    List<Sample> samples = new ArrayList<>();
    long end = System.nanoTime() + Duration.ofSeconds(4).toNanos();
    while (System.nanoTime() < end) {
      long startNanos = System.nanoTime();
      try {
        samples.add(new Sample(startNanos, mode(client, "/demo/lonely")));
      } catch (SkerryException e) {
        break; // unavailability does not violate consistency
      }
    }
    return samples;
  }

  /// Returns a configuration that reaches the leader through the proxy and the other servers
  /// directly.
  private static ClientConfig proxiedConfig(FaultProxy proxy, String leader) {
    ClientConfig direct = cluster.config("alice", "a");
    List<String> servers = new ArrayList<>();
    servers.add(proxy.address());
    cluster.metadataServers().stream().filter(s -> !s.equals(leader)).forEach(servers::add);
    return direct
        .withServers(servers)
        .withCallTimeout(Duration.ofSeconds(4))
        .withMetadataCacheBytes(CACHE_BYTES)
        .withLeaderHints(LeaderHints.inMemory());
  }

  private static String address(String server) {
    return cluster.metadataServers().get(Integer.parseInt(server.substring(1)) - 1);
  }

  @Test
  void pausedClientServesNoStaleReadsAfterResume() throws Exception {
    try (Skerry writer = cluster.connect("alice")) {
      create(writer, "/demo/asleep");
      writer.files().setMode("/demo/asleep", 0600);
      Process poller = startPoller("/demo/asleep");
      try {
        ConcurrentLinkedQueue<String> lines = lines(poller);
        List<Long> waitedMillis = new ArrayList<>();
        for (int i = 1; i <= MAX_ATTEMPTS; i++) {
          awaitHits(lines);
          signal(poller, "STOP");
          int mode = 0600 + i;
          long startNanos = System.nanoTime();
          writer.files().setMode("/demo/asleep", mode);
          long changed = System.nanoTime();
          waitedMillis.add(Duration.ofNanos(changed - startNanos).toMillis());
          signal(poller, "CONT");
          await().atMost(TIMEOUT).until(() -> last(lines).startNanos() > changed);
          for (String line : lines) {
            Sample sample = parse(line);
            assertTrue(
                sample.startNanos() < changed || sample.mode() == mode,
                () -> "stale read: " + line);
          }
          lines.clear();
        }
        // Waiting for the session lease would delay every change; a stall delays only some.
        assertTrue(Collections.min(waitedMillis) < MAX_WAIT_MILLIS, waitedMillis::toString);
      } finally {
        poller.destroyForcibly().waitFor();
      }
    }
  }

  private static Process startPoller(String path) throws IOException {
    List<String> command = TestJvm.client(StatPoller.class, "-Xmx64m");
    command.addAll(List.of(cluster.identity("alice").toString(), path));
    command.addAll(cluster.metadataServers());
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  private static ConcurrentLinkedQueue<String> lines(Process process) {
    ConcurrentLinkedQueue<String> lines = new ConcurrentLinkedQueue<>();
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try (BufferedReader reader =
              new BufferedReader(
                  new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            reader.lines().forEach(lines::add);
          } catch (IOException | java.io.UncheckedIOException e) {
            lines.add("0 0 0 0"); // the process was killed
          }
        });
    return lines;
  }

  /// Waits until the poller is reading from its cache.
  private static void awaitHits(ConcurrentLinkedQueue<String> lines) {
    await()
        .atMost(TIMEOUT)
        .until(() -> !lines.isEmpty() && hits(lines, lines.size()) - hits(lines, 1) > 20);
    lines.clear();
  }

  private static long hits(ConcurrentLinkedQueue<String> lines, int number) {
    String line = lines.stream().limit(number).reduce("0 0 0 0", (first, second) -> second);
    return Long.parseLong(line.split(" ", -1)[3]);
  }

  private static Sample last(ConcurrentLinkedQueue<String> lines) {
    return parse(lines.stream().reduce("0 0 0 0", (first, second) -> second));
  }

  private static Sample parse(String line) {
    String[] fields = line.split(" ", -1);
    return new Sample(Long.parseLong(fields[0]), Integer.parseInt(fields[2]));
  }

  private static void signal(Process process, String name) throws Exception {
    int code =
        new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor();
    assertEquals(0, code);
  }

  @Test
  void newLeaderHonorsOutstandingDelegations() throws Exception {
    try (Skerry reader = cachingClient();
        Skerry writer = cluster.connect("alice")) {
      create(writer, "/demo/failover");
      for (int i = 0; i < 2; i++) {
        awaitCached(reader, "/demo/failover");
        String leader = cluster.awaitLeader(DATA_GROUP);
        cluster.kill(leader);
        writer.files().setMode("/demo/failover", 0601 + i);
        assertEquals(0601 + i, mode(reader, "/demo/failover"));
        cluster.restart(leader);
        cluster.awaitAllUp();
      }
    }
  }
}
