import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.ServerProcess;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.provision.local.Deadline;
import io.skerry.provision.local.LocalLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// Takes each site of the local cluster in `SKERRY_DIR` down while clients at both sites write to
/// `/stretched`. Fails if an acknowledged write is unreadable at the other site, if writes do not
/// resume in time, or if `health` misstates the guarantee.
///
/// Arguments: `SKERRY ROUNDS`. Used by the site-loss check, which describes the servers.
@SuppressWarnings("DefaultPackage") // launched from source
final class StretchedSites {
  private static final String NAMESPACE = "stretched";
  private static final Duration TARGET = Duration.ofSeconds(30);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /// Shorter than the time after which the cluster marks a node as down.
  private static final Duration UNDETECTED = Duration.ofSeconds(4);

  private static final Duration WRITE_INTERVAL = Duration.ofMillis(500);
  private static final List<Integer> SIZES = List.of(2_000, 700_000);
  private static final List<String> SITE_A = List.of("m1", "s1", "s3");
  private static final List<String> SITE_B = List.of("m2", "s2", "s4");

  private record Written(int number, int size) {
    String path() {
      return "/" + NAMESPACE + "/f" + number;
    }

    byte[] content() {
      byte[] bytes = new byte[size];
      new Random(number).nextBytes(bytes);
      return bytes;
    }
  }

  private final String launcher;
  private final LocalCluster cluster;
  private final Skerry admin;
  private final List<Writer> writers = new ArrayList<>();
  private final Queue<Written> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<IOException> failures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger numbers = new AtomicInteger();

  private StretchedSites(String launcher, LocalCluster cluster) {
    this.launcher = launcher;
    this.cluster = cluster;
    this.admin = cluster.admin(TARGET);
  }

  public static void main(String[] arguments) throws Exception {
    LocalCluster cluster = new LocalCluster(new LocalLayout(Path.of(System.getenv("SKERRY_DIR"))));
    try {
      new StretchedSites(arguments[0], cluster).run(Integer.parseInt(arguments[1]));
    } catch (IOException | RuntimeException e) {
      System.out.println(e.getMessage());
      System.exit(1);
    }
    System.exit(0);
  }

  private void run(int rounds) throws IOException, InterruptedException {
    for (String site : List.of("a", "b")) {
      FileSystem files = connect(site).files();
      for (int size : SIZES) {
        Writer writer = new Writer(files, size);
        writers.add(writer);
        Thread.ofPlatform().daemon().start(writer);
      }
    }
    awaitWrites();
    loseSiteWithTheLatestWrites();
    failures.clear(); // no storage node was up for a while
    for (int round = 0; round < rounds; round++) {
      // A stopped process neither answers nor closes its connections, as after a power failure.
      lose("a", SITE_A, round % 2 == 0 ? "STOP" : "KILL");
      lose("b", SITE_B, round % 2 == 0 ? "KILL" : "STOP");
    }
    require(failures.isEmpty(), "a write failed: " + failures.peek());
  }

  /// Site b's storage nodes fail briefly, and site a is lost before the cluster has noticed.
  private void loseSiteWithTheLatestWrites() throws IOException, InterruptedException {
    List<String> storage = SITE_B.subList(1, SITE_B.size());
    signal(storage, "KILL");
    Thread.sleep(UNDETECTED);
    signal(SITE_A, "KILL");
    restart(storage);
    awaitWrites();
    verify("b");
    restart(SITE_A);
    awaitGuarantee();
  }

  private void lose(String site, List<String> servers, String signal)
      throws IOException, InterruptedException {
    admin
        .cluster()
        .updateNamespace(
            NAMESPACE, NamespaceSettings.of(NamespaceSetting.LEADER_SITE, Optional.of(site)));
    await("a leader at site " + site, () -> leaders().contains(servers.getFirst()));
    awaitWrites();
    long lost = System.nanoTime();
    signal(servers, signal);
    awaitWrites();
    Duration outage = Duration.ofNanos(System.nanoTime() - lost);
    System.out.printf(
        "SIG%s to site %s: all writers resumed after %.1f s%n",
        signal, site, outage.toMillis() / 1e3);
    require(
        outage.compareTo(TARGET) <= 0, "writes did not resume within " + TARGET.toSeconds() + " s");
    await("the tie-breaker to hand over", () -> !leaders().contains("m3"));
    require(
        admin.cluster().health().problems().stream()
            .anyMatch(it ->
                it.code() == ProblemCode.SITE_GUARANTEE_REDUCED
                    && it.description().contains("site " + site + " is down")),
        "health does not report the reduced guarantee");
    verify(site.equals("a") ? "b" : "a");
    signal(servers, "KILL");
    restart(servers);
    awaitGuarantee();
  }

  private List<String> leaders() throws IOException {
    return admin.cluster().describe().groups().stream()
        .flatMap(it -> it.leader().stream())
        .toList();
  }

  /// Waits until every writer has completed a write that began after this call.
  private void awaitWrites() {
    long now = System.nanoTime();
    await("all writers", () -> writers.stream().allMatch(it -> it.completedSince - now > 0));
  }

  private void awaitGuarantee() {
    long start = System.nanoTime();
    await(
        "the guarantee to return",
        () ->
            admin.cluster().health().activities().stream()
                .anyMatch(it ->
                    it.code() == NoticeCode.SITE_GUARANTEE
                        && !it.description().contains("except")));
    System.out.printf(
        "the guarantee returned %.1f s after the restart%n", (System.nanoTime() - start) / 1e9);
  }

  private void verify(String site) throws IOException {
    List<Written> all = List.copyOf(acknowledged);
    try (Skerry client = connect(site)) {
      new Parallel(8)
          .forEach(
              all,
              file -> {
                try (FileReader reader = client.files().open(file.path())) {
                  require(
                      Arrays.equals(file.content(), reader.stream().readAllBytes()), "it differs");
                } catch (IOException e) {
                  throw new IOException(
                      "acknowledged file %s is lost at site %s: %s"
                          .formatted(file.path(), site, e.getMessage()),
                      e);
                }
              });
    }
    System.out.printf("site %s alone serves all %d acknowledged files%n", site, all.size());
  }

  private Skerry connect(String site) throws IOException {
    return Skerry.connect(
        ClientConfig.ofIdentity(cluster.layout().identityDir("alice"), cluster.metadataServers())
            .withSite(site));
  }

  private void signal(List<String> servers, String signal) throws IOException {
    for (String name : servers) {
      ServerProcess process = cluster.select(name).getFirst();
      require(!process.isAlive() || process.signal(signal), "cannot signal " + name);
    }
  }

  private void restart(List<String> servers) throws IOException, InterruptedException {
    for (String name : servers) {
      Process restart =
          new ProcessBuilder(launcher, "dev", "restart", name)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      require(restart.waitFor(TIMEOUT) && restart.exitValue() == 0, "cannot restart " + name);
    }
  }

  private static void await(String what, Deadline.Condition condition) {
    new Deadline(TIMEOUT, what).await(condition, () -> {});
  }

  private static void require(boolean condition, String failure) throws IOException {
    if (!condition) {
      throw new IOException(failure);
    }
  }

  private final class Writer implements Runnable {
    private final FileSystem files;
    private final int size;

    /// When the last acknowledged write began.
    private volatile long completedSince = System.nanoTime();

    Writer(FileSystem files, int size) {
      this.files = files;
      this.size = size;
    }

    @Override
    public void run() {
      while (true) {
        long start = System.nanoTime();
        Written file = new Written(numbers.incrementAndGet(), size);
        try {
          try (FileWriter out = files.create(file.path(), CreateOptions.defaults())) {
            out.write(file.content());
          }
          acknowledged.add(file);
          completedSince = start;
        } catch (IOException e) {
          failures.add(e);
        }
        LockSupport.parkNanos(WRITE_INTERVAL.toNanos());
      }
    }
  }
}
