package io.skerry.testkit.sites;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.Skerry;
import io.skerry.client.admin.StoreSpec;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Site a (s1, s3, s5) stores the data. Site b (s2, s4) has only caches.
@Tag("e2e")
class SiteCacheTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final List<String> SITE_A = List.of("s1", "s3", "s5");
  private static final List<String> SITE_B = List.of("s2", "s4");
  private static final byte[] CONTENT = Contents.of(1, 6 << 20);
  private static final String PATH = "/lake/file";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private LocalCluster cluster;
  private Skerry admin;

  @BeforeEach
  void start() {
    ClusterSpec spec = new ClusterSpec(1, 5, 2, "192m").withSetting("placement.groupsPerNode", "1");
    cluster = LocalCluster.start(spec, directory.resolve("cluster"), this::addCache);
    admin = cluster.connect("admin");
    cluster.addWorker("w1");
  }

  @AfterEach
  void stop() {
    admin.close();
    cluster.close();
  }

  @Test
  void eachByteReachesTheSiteOnce() throws Exception {
    CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
    cli.succeed("namespace", "create", "lake", "--sites", "a=3", "--snapshots-daily=0");
    Contents.write(admin.files(), PATH, CONTENT);

    readAtB(1);
    assertEquals(List.of(), cacheFiles(), "the site constraint must apply to caches");

    cli.succeed("namespace", "set", "lake", "cache-sites=b");
    assertFetchedOnce(SITE_A, "skerry_storage_read_bytes_total");
    for (Path file : cacheFiles()) {
      byte[] bytes = Files.readAllBytes(file);
      bytes[100] ^= 1;
      Files.write(file, bytes);
    }
    SITE_B.forEach(this::restart);
    readAtB(1);

    cli.succeed("namespace", "set", "lake", "erasure-coding=rs-2-1", "erasure-coding-after=1s");
    await()
        .atMost(TIMEOUT)
        .until(() ->
            admin.cluster().namespaces().stream()
                .anyMatch(it -> it.erasureCodedBytes() == CONTENT.length));
    assertFetchedOnce(SITE_B, "skerry_storage_cache_remote_bytes_total");

    readFromStoreWithoutShards(cli);
  }

  private void readFromStoreWithoutShards(CliRun cli) throws Exception {
    Path store = Files.createDirectory(directory.resolve("nas"));
    admin.cluster().stores().add(StoreSpec.of("cold", "file:" + store));
    cli.succeed("namespace", "set", "lake", "store=cold");
    await()
        .atMost(TIMEOUT)
        .until(() -> admin.cluster().stores().get("cold").storedBytes() == CONTENT.length);
    cluster.stop("s3");
    cluster.stop("s5");
    for (Path file : cacheFiles()) {
      Files.delete(file);
    }
    SITE_B.forEach(this::restart);
    assertFetchedOnce(SITE_B, "skerry_storage_store_read_bytes_total");
  }

  private void addCache(ClusterNode server) {
    if (SITE_B.contains(server.name())) {
      server.configure("cache.directory", directory.resolve("cache/" + server.name()).toString());
    }
  }

  /// Empties the node's memory.
  private void restart(String node) {
    cluster.stop(node);
    cluster.restart(node);
    await()
        .atMost(TIMEOUT)
        .until(() -> StatusPages.metric(cluster, node, "skerry_storage_serving") == 1);
  }

  private void assertFetchedOnce(List<String> nodes, String metric) throws Exception {
    double before = sum(nodes, metric);
    readAtB(10);
    assertEquals(CONTENT.length, sum(nodes, metric) - before, 0.1 * CONTENT.length, metric);
  }

  private double sum(List<String> nodes, String metric) {
    return nodes.stream().mapToDouble(node -> StatusPages.metric(cluster, node, metric)).sum();
  }

  private void readAtB(int readers) throws Exception {
    try (Skerry client = Skerry.connect(cluster.config("admin", "b"));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Callable<byte[]> read = () -> Contents.read(client.files(), PATH);
      for (Future<byte[]> result : threads.invokeAll(Collections.nCopies(readers, read))) {
        assertArrayEquals(CONTENT, result.get());
      }
    }
  }

  private List<Path> cacheFiles() throws IOException {
    try (Stream<Path> all = Files.walk(directory.resolve("cache"))) {
      return all.filter(Files::isRegularFile).toList();
    }
  }
}
