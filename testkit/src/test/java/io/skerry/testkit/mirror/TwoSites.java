package io.skerry.testkit.mirror;

import static org.awaitility.Awaitility.await;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.MirrorOperations;
import io.skerry.mirror.MirrorPairing;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.mirror.service.MirrorService;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Two independent clusters of one metadata server and one storage node each, with the site names
/// `a` and `b`. Site a has the users alice and bob; b has only its administrator. For tests tagged
/// `e2e`.
public final class TwoSites implements AutoCloseable {
  public static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final ClusterSpec SINGLE = new ClusterSpec(1, 1, 1, "256m");

  /// A cluster and a client of its administrator.
  public record Site(String name, LocalCluster cluster, Skerry admin) {
    /// Returns this side of the namespace's first link.
    public MirrorLink link(String namespace) throws IOException {
      return admin.cluster().mirrors().list(namespace).getFirst();
    }
  }

  private final Path directory;
  private final List<Site> sites = new ArrayList<>();
  private final Map<Path, Running> services = new HashMap<>();
  private final Site first;
  private final Site second;

  private record Running(MirrorService service, Thread thread) {}

  public TwoSites(Path directory) throws IOException {
    this(directory, SINGLE);
  }

  /// Starts sites a and b with another topology.
  public TwoSites(Path directory, ClusterSpec spec) throws IOException {
    this.directory = directory;
    first = add("a", LocalCluster.start(spec, Files.createDirectories(directory.resolve("a"))));
    second =
        add("b", LocalCluster.startEmpty(spec, Files.createDirectories(directory.resolve("b"))));
  }

  public Site a() {
    return first;
  }

  public Site b() {
    return second;
  }

  /// Starts a further cluster that has no users.
  public Site addEmptySite(String name) throws IOException {
    return add(
        name, LocalCluster.startEmpty(SINGLE, Files.createDirectories(directory.resolve(name))));
  }

  private Site add(String name, LocalCluster cluster) throws IOException {
    Site site = new Site(name, cluster, cluster.connect("admin"));
    sites.add(site);
    site.admin().cluster().partners().nameSite(name);
    return site;
  }

  /// Creates a namespace at a in which everybody can create files, and mirrors it to b.
  ///
  /// @return the link's directory
  public Path mirror(String namespace) throws IOException {
    MirrorPairing.createNamespaceIfMissing(first.admin().cluster(), namespace);
    first.admin().files().setMode("/" + namespace, 0777);
    return pair(first, second, namespace, MirrorPairing.Mode.PUSH).directory().path();
  }

  /// Links an existing namespace of one site to one of the same name at another.
  public MirrorPairing.Result pair(Site from, Site to, String namespace, MirrorPairing.Mode mode)
      throws IOException {
    return pair(from, to, namespace, mode, Set.of());
  }

  /// Like [#pair(Site, Site, String, MirrorPairing.Mode)], and merges accounts.
  public MirrorPairing.Result pair(
      Site from, Site to, String namespace, MirrorPairing.Mode mode, Set<String> merge)
      throws IOException {
    MirrorPairing.createNamespaceIfMissing(to.admin().cluster(), namespace);
    String token = to.admin().cluster().mirrors().createToken(namespace, TIMEOUT);
    return MirrorPairing.pair(
        from.admin(),
        directory.resolve("links-" + from.name() + '-' + to.name()),
        new MirrorPairing.Request(
            namespace,
            token,
            Optional.empty(),
            mode,
            Optional.empty(),
            false,
            merge,
            false,
            false));
  }

  /// Runs one complete round of a link whose service is not running.
  public static void runOnce(Path link) throws IOException {
    try (MirrorService service = open(link)) {
      service.runOnce();
    }
  }

  private static MirrorService open(Path link) throws IOException {
    return MirrorService.open(link, System.out::println);
  }

  public void startService(Path link) throws IOException {
    MirrorService service = open(link);
    services.put(link, new Running(service, Thread.ofPlatform().daemon().start(service::run)));
  }

  public void stopService(Path link) throws IOException {
    Running running = Objects.requireNonNull(services.remove(link));
    running.service().stop();
    await().atMost(TIMEOUT).until(() -> !running.thread().isAlive());
    running.service().close();
  }

  /// Returns the operations of a site's administrator, who acts as the service if none is running.
  public static MirrorOperations at(Site site, Path link) throws IOException {
    MirrorLink row = site.link(LinkDirectory.read(link).local().namespace());
    return new MirrorOperations(site.admin(), row, Optional.of(link), System.out::println);
  }

  @Override
  public void close() throws IOException {
    try {
      for (Path link : List.copyOf(services.keySet())) {
        stopService(link);
      }
    } finally {
      sites.forEach(site -> site.admin().close());
      sites.forEach(site -> site.cluster().close());
    }
  }
}
