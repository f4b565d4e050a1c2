package io.skerry.testkit.cluster;

import static io.skerry.testkit.cluster.ClusterNode.unchecked;
import static org.awaitility.Awaitility.await;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileStatus;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.Identity;
import io.skerry.client.error.SkerryException;
import io.skerry.metadata.server.Main;
import io.skerry.proto.health.Subject;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.provision.ServerRole;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalNode;
import io.skerry.provision.local.Provisioner;
import io.skerry.transport.security.MutualTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/// A running test cluster, with methods that inject faults. It has the users admin, alice and bob,
/// and the namespace /demo, which belongs to alice. Closing it stops every server.
public final class LocalCluster implements AutoCloseable {
  private static final Duration START_DEADLINE = Duration.ofSeconds(90);
  private static final int REPLICAS = 3;
  private static final String PROBE = "/demo/.probe";
  private static final int PROBE_BYTES = 100_000; // too large to be stored inline
  private static final Duration POLL = Duration.ofMillis(100);

  /// Starting a cluster takes seconds, so the default tier may start only this many.
  private static final int MAX_DEFAULT_TIER_CLUSTERS = 5;

  private static final AtomicInteger STARTED = new AtomicInteger();

  private final ClusterSpec spec;
  private final LocalLayout layout;
  private final FreePorts ports;
  private final List<LocalNode> initialServers;
  private final Map<String, ClusterNode> servers = new LinkedHashMap<>();
  private final Consumer<ClusterNode> beforeStart;
  private int storageNodes;
  private boolean withUsers = true;

  private LocalCluster(ClusterSpec spec, Path directory, Consumer<ClusterNode> beforeStart) {
    this.spec = spec;
    this.beforeStart = beforeStart;
    this.layout = new LocalLayout(directory);
    this.ports = new FreePorts(3 * (spec.metadata() + 3) + 2 * (spec.storage() + 4));
    this.initialServers =
        IntStream.range(0, spec.metadata())
            .mapToObj(i -> node(ServerRole.METADATA, "m" + (i + 1), spec.siteOf(i)))
            .toList();
  }

  /// Starts a cluster under a directory and waits until it can store a file.
  public static LocalCluster start(ClusterSpec spec, Path directory) {
    return start(spec, directory, server -> {});
  }

  /// Starts a cluster without namespaces, whose only user is its administrator.
  public static LocalCluster startEmpty(ClusterSpec spec, Path directory) {
    AotCaches.ensureBuilt();
    LocalCluster cluster = new LocalCluster(spec, directory, server -> {});
    cluster.withUsers = false;
    return start(cluster);
  }

  /// Starts a cluster with a hook for customizing its servers.
  ///
  /// @param beforeStart called for each server before its first start
  public static LocalCluster start(
      ClusterSpec spec, Path directory, Consumer<ClusterNode> beforeStart) {
    if (TestJvm.isDefaultTier() && STARTED.incrementAndGet() > MAX_DEFAULT_TIER_CLUSTERS) {
      throw new IllegalStateException(
          "the default tier starts too many clusters; a new test needs SharedCluster, @FaultCluster"
              + " or @Tag(\"e2e\")");
    }
    AotCaches.ensureBuilt();
    return start(new LocalCluster(spec, directory, beforeStart));
  }

  /// Starts a cluster in which the named servers write AOT caches when they stop.
  static LocalCluster startRecording(ClusterSpec spec, Path directory, Set<String> servers) {
    return start(
        new LocalCluster(
            spec,
            directory,
            server -> {
              if (servers.contains(server.name())) {
                server.recordCache();
              }
            }));
  }

  private static LocalCluster start(LocalCluster cluster) {
    try {
      cluster.startAll();
      return cluster;
    } catch (RuntimeException e) {
      String logs = cluster.logTails();
      cluster.close();
      throw new IllegalStateException("the cluster did not start: " + e.getMessage() + logs, e);
    }
  }

  /// Returns the client configuration for a user at a site.
  public ClientConfig config(String user, String site) {
    MutualTls tls = Identity.in(identity(user)).load();
    return ClientConfig.of(Identity.cluster(tls), metadataServers(), tls).withSite(site);
  }

  /// Connects as a user at site a.
  public Skerry connect(String user) {
    return Skerry.connect(config(user, "a"));
  }

  /// Returns the host:port of each initial metadata server.
  public List<String> metadataServers() {
    return initialServers.stream().map(LocalNode::address).toList();
  }

  /// Returns the host:port of a metadata server's join port.
  public String joinAddress(String metadataServer) {
    return server(metadataServer).node().joinAddress();
  }

  /// Returns the host:port of a server's health and metrics endpoints.
  public String statusAddress(String node) {
    return server(node).node().statusAddress();
  }

  /// Returns the directory with a user's certificate.pem, key.pem and authority.pem.
  public Path identity(String user) {
    return layout.identityDir(user);
  }

  public ClusterNode server(String name) {
    return Optional.ofNullable(servers.get(name))
        .orElseThrow(() -> new IllegalArgumentException("no server " + name));
  }

  /// Returns all servers, starting with the initial metadata servers.
  public List<ClusterNode> servers() {
    return List.copyOf(servers.values());
  }

  /// Waits until a metadata group has a running leader and returns its name.
  public String awaitLeader(int group) {
    try {
      return poll()
          .ignoreExceptions()
          .until(() -> leaderOf(group), Optional::isPresent)
          .orElseThrow();
    } catch (ConditionTimeoutException e) {
      throw new IllegalStateException("no leader elected for group " + group + logTails(), e);
    }
  }

  /// Sends SIGKILL to a separate process. An in-process server drops its connections without
  /// notifying the cluster, but closes its files: that tests failover, not crash recovery.
  public void kill(String name) {
    server(name).kill();
  }

  /// Kills all servers at once; see [#kill].
  public void killAll() {
    servers.values().parallelStream().filter(ClusterNode::isAlive).forEach(ClusterNode::kill);
  }

  /// Stops a server gracefully and waits for it to exit.
  public void stop(String name) {
    server(name).stop();
  }

  public void pause(String name) {
    server(name).pause();
  }

  public void resume(String name) {
    server(name).resume();
  }

  /// Starts a server that was killed or stopped.
  public void restart(String name) {
    server(name).start();
  }

  /// Waits until all servers are up. A restarted server may still be starting, and killing another
  /// one would then lose the quorum.
  public void awaitAllUp() {
    long since = System.nanoTime();
    try (Skerry admin = connect("admin")) {
      poll()
          .ignoreExceptions()
          .until(() -> {
            Duration waited = Duration.ofNanos(System.nanoTime() - since);
            return admin.cluster().describe().nodes().stream()
                    .allMatch(node -> node.lastSeenAgo().compareTo(waited) < 0)
                && admin.cluster().health().problems().stream()
                    .noneMatch(problem -> problem.subject().kind() == Subject.Kind.METADATA_SERVER);
          });
    }
  }

  /// Waits until the root group reports exactly this many storage nodes as up.
  public void awaitStorageNodesUp(int count) {
    try (Skerry admin = connect("admin")) {
      poll().ignoreExceptions().until(() -> upStorageNodes(admin.cluster().describe()) == count);
    } catch (ConditionTimeoutException e) {
      throw new IllegalStateException(
          "timed out waiting for " + count + " storage nodes to be up" + logTails(), e);
    }
  }

  /// Returns the last lines of every server's log, for failure messages.
  public String logTails() {
    return logTails(servers.keySet());
  }

  /// Returns the last lines of the named servers' logs.
  public String logTails(Collection<String> names) {
    StringBuilder text = new StringBuilder();
    names.forEach(name -> text.append("\n--- " + name + '\n').append(server(name).logTail()));
    return text.toString();
  }

  /// Starts one more storage node.
  public ClusterNode addStorageNode() {
    int index = storageNodes++;
    return add(ServerRole.STORAGE, "s" + (index + 1), spec.siteOf(index));
  }

  /// Starts a worker. A cluster has none by default.
  public ClusterNode addWorker(String name) {
    return add(ServerRole.WORKER, name, "a");
  }

  private ClusterNode add(ServerRole role, String name, String site) {
    ClusterNode server = new ClusterNode(layout, node(role, name, site), spec);
    try (Skerry admin = connect("admin")) {
      unchecked(() -> new Provisioner(layout, admin).join(server.node()));
    }
    if (role == ServerRole.STORAGE) {
      server.configure("capacity", Long.toString(spec.capacityBytes()));
      server.configure("minFreeSpace", "67108864");
    }
    launch(server);
    return server;
  }

  private LocalNode node(ServerRole role, String name, String site) {
    return LocalNode.create(name, role, site, "r1", ports::next);
  }

  /// Runs `init` in this JVM and applies the settings of the [ClusterSpec].
  ///
  /// @param extra YAML lines to append to the input of `init`
  private void initialize(String adminDir, String extra) throws IOException {
    Path file = layout.writeInitSpec(initialServers, adminDir);
    Main.createCluster(Files.writeString(file, extra, StandardOpenOption.APPEND));
    for (LocalNode node : initialServers) {
      for (var setting : spec.settings().entrySet()) {
        layout.configure(node, setting.getKey(), setting.getValue());
      }
    }
  }

  /// Kills all metadata servers, deletes their directories and restores them from a backup at the
  /// same addresses. Ends the review of the accounts, unless a store has made it unnecessary.
  public void restoreMetadata(Path backup) {
    restoreMetadataForReview(backup);
    unchecked(() -> {
      try (Skerry admin = connect("restorer")) {
        admin.cluster().rollbacks().endReview();
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.NOT_FOUND) {
          throw e;
        }
      }
    });
  }

  /// Like [#restoreMetadata], but leaves the review to the caller.
  public void restoreMetadataForReview(Path backup) {
    List<ClusterNode> lost = servers().stream().filter(it -> it.name().startsWith("m")).toList();
    lost.forEach(server -> {
      server.kill();
      unchecked(() -> LocalLayout.delete(server.directory()));
    });
    unchecked(() -> initialize("restorer", "backup: " + backup + '\n'));
    lost.forEach(ClusterNode::start);
    awaitLeader(0);
  }

  /// Assigns ports and a directory to an additional metadata server without starting it.
  ///
  /// @return the arguments for `skerry join`, except for the token
  public List<String> newMetadataServer(String name) {
    LocalNode node = node(ServerRole.METADATA, name, ""); // the token determines the site
    servers.put(name, new ClusterNode(layout, node, spec));
    return List.of(
        "--dir=" + layout.node(name),
        "--port=" + node.port(),
        "--join-port=" + node.joinPort(),
        "--status-port=" + node.statusPort(),
        "--master-key=" + layout.masterKey());
  }

  /// Restarts stopped servers, waits until files can be written, and empties `/demo`.
  void reset() {
    servers().forEach(ClusterNode::resumeIfPaused);
    List<ClusterNode> dead = servers().stream().filter(server -> !server.isAlive()).toList();
    dead.forEach(ClusterNode::start);
    if (!dead.isEmpty()) {
      awaitLeader(0);
      awaitStorageNodesUp(storageNodes);
      awaitWritable();
    }
    try (Skerry admin = connect("admin")) { // tests may have restricted permissions
      for (FileStatus file : admin.files().list("/demo")) {
        admin.files().deleteTreePermanently("/demo/" + file.name());
      }
    } catch (SkerryException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    killAll();
    ports.close();
  }

  private void startAll() {
    unchecked(() -> initialize("admin", ""));
    initialServers.forEach(node -> launch(new ClusterNode(layout, node, spec)));
    awaitLeader(0);
    for (int i = 0; i < spec.storage(); i++) {
      addStorageNode();
    }
    awaitStorageNodesUp(spec.storage());
    if (withUsers) {
      prepareUsers();
    }
  }

  private void launch(ClusterNode server) {
    servers.put(server.name(), server);
    beforeStart.accept(server);
    server.start();
  }

  private void prepareUsers() {
    try (Skerry admin = connect("admin")) {
      // The count is explicit, because tests may add storage nodes later.
      int replicas = spec.storage() == 0 ? REPLICAS : Math.min(REPLICAS, spec.storage());
      NamespaceSpec demo = NamespaceSpec.of("demo").withoutHistory();
      new Provisioner(layout, admin)
          .createDemo(demo.with(NamespaceSetting.REPLICAS, replicas).settings());
      poll().until(() -> isPlacementReady(admin.cluster().describe()));
      if (spec.storage() > 0) {
        awaitWritable();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Waits until a write succeeds. Data groups learn of storage nodes shortly after the root group.
  private void awaitWritable() {
    try (Skerry alice = connect("alice")) {
      poll()
          .ignoreExceptions()
          .until(() -> {
            try (FileWriter writer =
                alice.files().create(PROBE, CreateOptions.defaults().overwriting())) {
              writer.write(new byte[PROBE_BYTES]);
            }
            alice.files().delete(PROBE);
            return true;
          });
    }
  }

  /// Returns whether all servers have reported their sites and a placement group has the full
  /// replica count. Smaller placement groups may be created while nodes are still joining.
  private boolean isPlacementReady(ClusterDescription description) {
    int replicas = Math.min(REPLICAS, spec.storage());
    return (spec.sites() == 1 || description.nodes().stream().noneMatch(it -> it.site().isEmpty()))
        && (replicas == 0
            || description.placementGroups().stream()
                .anyMatch(pg -> pg.nodes().size() >= replicas));
  }

  private Optional<String> leaderOf(int group) throws SkerryException {
    ClientConfig shortTimeout = config("admin", "a").withCallTimeout(Duration.ofSeconds(5));
    try (Skerry admin = Skerry.connect(shortTimeout)) {
      return admin.cluster().describe().groups().stream()
          .filter(g -> g.group() == group)
          .findFirst()
          .flatMap(ClusterDescription.MetadataGroup::leader)
          .filter(name -> servers.containsKey(name) && server(name).isAlive());
    }
  }

  private static ConditionFactory poll() {
    return await().atMost(START_DEADLINE).pollInterval(POLL);
  }

  private static long upStorageNodes(ClusterDescription description) {
    return description.nodes().stream()
        .filter(node -> node.role() == Role.STORAGE && node.isUp())
        .count();
  }
}
