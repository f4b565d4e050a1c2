package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.Conflict;
import io.skerry.sync.ConflictPolicy;
import io.skerry.sync.Direction;
import io.skerry.sync.OfflineException;
import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.MemoryTree.Node;
import io.skerry.sync.internal.engine.SimulatedClient.Crash;
import io.skerry.sync.internal.plan.Modes;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// One deterministic history of three clients and a cluster. In each epoch, faults, edits and the
/// passes of other clients occur between any two endpoint calls. Then the faults stop, the clients
/// synchronize, and the invariants are checked. Each pass is also subject to [PassInvariants].
final class Simulation implements AutoCloseable {
  enum Workload {
    /// Users edit everywhere, settings change, state is lost and the cluster is restored.
    CONCURRENT,
    /// One tree is edited per epoch. The engine must not modify that tree, which rules out conflict
    /// copies, revived deletions and reverted edits.
    SINGLE_WRITER,

    /// Users edit everywhere, and the cluster fails over to a mirror that lags behind.
    FAILOVER,
    /// Users edit everywhere, and the cluster returns to any of its backups or disk snapshots.
    RESTORE
  }

  private static final int EPOCHS = 3;
  private static final int STEPS = 25;
  private static final int MAX_CALLS = 100_000;
  private static final int MAX_ROUNDS = 8;
  private static final Set<String> READS =
      Set.of(
          "identity",
          "position",
          "changes",
          "stat",
          "list",
          "open",
          "read",
          "verify",
          "flush",
          "permissions");

  final List<String> trace = new ArrayList<>();

  private final Random random;
  private final boolean concurrent;
  private final boolean failover;
  private final boolean restores;
  private final boolean sites;

  /// The owners of the files in which users have put each line.
  private final Set<String> ownedLines = new HashSet<>();

  private final SimulatedUser user;
  private final MemoryTree cluster = MemoryTree.cluster();
  private final List<SimulatedClient> clients = new ArrayList<>();
  private final Map<String, MemoryTree> trees = new TreeMap<>(Map.of("cluster", cluster));
  private final Set<SimulatedClient> running = new HashSet<>();
  private final Set<SimulatedClient> offline = new HashSet<>();
  private final Map<MemoryEndpoint, Refusal> refusals = new HashMap<>();
  private final Set<String> duplicates = new HashSet<>();

  /// The names whose inode the writer has replaced in this epoch, before or after it moved their
  /// directory.
  private final Set<String> replaced = new HashSet<>();

  /// Each name with the modes that it has had in this epoch.
  private final Set<String> formerModes = new HashSet<>();

  /// The last name of each of the writer's inode numbers. A reused number looks like a rename.
  private final Map<Long, String> names = new HashMap<>();

  /// Counts the edits and passes, to recognize a pass that ran alone.
  private int events;

  private Map<String, Node> backup = Map.of();
  private MemoryTree.RecoveryPoint recoveryPoint = cluster.recoveryPoint();
  private final List<MemoryTree.RecoveryPoint> backups = new ArrayList<>(List.of(recoveryPoint));
  private String writer = "cluster";
  private Map<String, String> expected = Map.of();
  private Map<String, Integer> expectedModes = Map.of();

  private double faultRate;
  private int calls;
  private int changes;

  /// @param sites whether the clients are clusters too, with files of several users
  Simulation(long seed, Workload workload, boolean sites) throws IOException {
    this.sites = sites;
    random = new Random(new SplittableRandom(seed).nextLong());
    concurrent = workload != Workload.SINGLE_WRITER;
    restores = workload == Workload.RESTORE;
    failover = restores || workload == Workload.FAILOVER;
    user = new SimulatedUser(random);
    for (String name : List.of("x", "y", "z")) {
      SimulatedClient client =
          new SimulatedClient(name, sites ? MemoryTree.cluster() : MemoryTree.disk(), cluster);
      client.local.interceptor = (call, path) -> intercept(client, false, call, path);
      client.remote.interceptor = (call, path) -> intercept(client, true, call, path);
      client.disk.givesHints = random.nextBoolean();
      client.disk.umask = pick(List.of(022, 022, 077));
      client.disk.ignoresCase = !sites && random.nextInt(4) == 0;
      ConflictPolicy policy = pick(List.of(ConflictPolicy.values()));
      client.restart(client.options.withConflicts(path -> policy));
      log(
          client,
          "%s, hints: %b, umask %o".formatted(policy, client.disk.givesHints, client.disk.umask));
      clients.add(client);
      trees.put(name, client.disk);
    }
  }

  void run() throws IOException {
    for (int epoch = 0; epoch < EPOCHS; epoch++) {
      writer = pick(List.copyOf(trees.keySet()));
      rememberWriter();
      faultRate = pick(List.of(0.005, 0.02, 0.06));
      for (int step = 0; step < STEPS; step++) {
        switch (random.nextInt(11)) {
          case 0 -> disturb(pick(clients));
          case 5 -> restrict(pick(clients));
          case 6, 7 -> editOrMirror();
          case 1, 2, 3, 4 -> pass(pick(clients));
          default -> edit();
        }
      }
      heal();
      converge();
      checkInvariants();
      user.agreeOn(cluster);
      replaced.clear();
      formerModes.clear();
      names.clear();
    }
  }

  private void editOrMirror() {
    if (!failover) {
      edit();
    } else if (random.nextInt(3) == 0) {
      failOver();
    } else if (random.nextInt(3) == 0) {
      trace.add("recovery point " + backups.size());
      recoveryPoint = cluster.recoveryPoint();
      backups.add(recoveryPoint);
    }
  }

  private void failOver() {
    releaseWhatOnlyTheClusterHas();
    events++;
    if (restores) {
      int chosen = random.nextBoolean() ? backups.size() - 1 : random.nextInt(backups.size());
      trace.add("return to recovery point " + chosen);
      cluster.rewind(backups.get(chosen), random.nextBoolean());
      return;
    }
    trace.add("failover");
    cluster.failOver(recoveryPoint);
    recoveryPoint = cluster.recoveryPoint();
    if (random.nextInt(4) == 0) {
      trace.add("the snapshot is deleted");
      cluster.snapshots.clear();
    }
  }

  private void edit() {
    events++;
    checkWriterUntouched();
    String name = concurrent ? pick(List.copyOf(trees.keySet())) : writer;
    checkOwners();
    tree(name).user = sites ? pick(List.of("alice", "bob")) : "";
    Map<String, Node> before = tree(name).subtree("");
    trace.add("user " + tree(name).user + " of " + name + ": " + user.edit(tree(name)));
    followRenames(before, tree(name));
    before.forEach((path, node) -> {
      Entry now = tree(name).entry(path);
      if (node.entry().id() != now.id() || node.entry().type() != now.type()) {
        replaced.add(TreePath.name(path));
      }
      int mode = node.entry().attributes().mode();
      formerModes.add(TreePath.name(path) + " " + Modes.withExecutable(mode, true));
      formerModes.add(TreePath.name(path) + " " + Modes.withExecutable(mode, false));
    });
    ownedLines.addAll(ownedLines(tree(name)));
    rememberWriter();
  }

  /// A saved file that is renamed may still take the mode of the file that it has replaced.
  private void followRenames(Map<String, Node> before, MemoryTree tree) {
    before.forEach((path, node) -> names.put(node.entry().id(), TreePath.name(path)));
    tree.subtree("")
        .forEach((path, node) -> {
          String former = names.getOrDefault(node.entry().id(), "");
          if (replaced.contains(former)) {
            replaced.add(TreePath.name(path));
            formerModes.addAll(
                formerModes.stream()
                    .filter(it -> it.startsWith(former + " "))
                    .map(it -> TreePath.name(path) + it.substring(former.length()))
                    .toList());
          }
        });
  }

  private void rememberWriter() {
    expected = describe(tree(writer), /* modes= */ false);
    expectedModes = new HashMap<>();
    tree(writer)
        .subtree("")
        .keySet()
        .forEach(path -> expectedModes.put(path, mode(tree(writer), path)));
  }

  private static int mode(MemoryTree tree, String path) {
    return tree.entry(path).attributes().mode() & ~Attributes.FROM_UMASK;
  }

  private static Set<String> ownedLines(MemoryTree tree) {
    Set<String> lines = new HashSet<>();
    tree.subtree("")
        .forEach((path, node) -> {
          Attributes attributes = node.entry().attributes();
          if (node.entry().isFile() && attributes.hasOwner()) {
            SimulatedUser.lines(tree, path)
                .forEach(line -> lines.add(line + " " + attributes.metadata().owner()));
          }
        });
    return lines;
  }

  private void checkOwners() {
    for (MemoryTree tree : trees.values()) {
      Set<String> leaked = ownedLines(tree);
      leaked.removeAll(ownedLines);
      assertEquals(Set.of(), leaked, "content changed its owner");
    }
  }

  private void disturb(SimulatedClient client) throws IOException {
    int event = random.nextInt(concurrent ? 10 : 3);
    // A mirror has no ignore file, direction or selection.
    switch (sites && Set.of(3, 6, 7).contains(event) ? 0 : event) {
      case 0 -> cluster.trimFeed();
      case 1 -> {
        String name = pick(List.copyOf(trees.keySet()));
        String path = user.existingPath(tree(name));
        if (tree(name).entry(path).isPresent()) {
          trace.add("unreadable on " + name + ": " + path);
          tree(name).denyAccess(path);
        }
      }
      case 2 -> trees.values().forEach(MemoryTree::allowAccess);
      case 3 -> log(client, "ignores " + user.ignoreSomething(client.disk));
      case 4 -> {
        log(client, "loses its state");
        client.replaceState(SyncState.inMemory());
      }
      case 5 -> {
        if (failover) {
          failOver();
        } else {
          restoreCluster();
        }
      }
      case 6 -> {
        client.restart(client.options.withDirection(pick(List.of(Direction.values()))));
        log(client, "direction " + client.options.direction());
      }
      case 7 -> {
        client.restart(client.options.withSubtrees(List.of(user.existingPath(client.disk))));
        log(client, "selects " + client.options.subtrees());
      }
      default -> backup = cluster.subtree("");
    }
  }

  /// Changes what a client's user may do on one side.
  private void restrict(SimulatedClient client) {
    boolean remote = random.nextBoolean();
    String path = user.existingPath(remote ? cluster : client.disk);
    if (concurrent && !sites && remote && cluster.entry(path).isFile() && random.nextBoolean()) {
      log(client, "is excluded by an ACL on " + path);
      cluster.addAcl(path);
      client.remote.excluded = true;
      return;
    }
    Refusal refusal =
        new Refusal(pick(List.of(Refusal.Kind.values())), random.nextInt(3) == 0 ? "" : path);
    log(client, (remote ? "remote " : "local ") + refusal);
    refusals.put(remote ? client.remote : client.local, refusal);
  }

  private void releaseWhatOnlyTheClusterHas() {
    Set<String> onlyInCluster = SimulatedUser.lines(cluster, "");
    for (SimulatedClient client : clients) {
      client.disk.flush();
      onlyInCluster.removeAll(SimulatedUser.lines(client.disk, ""));
    }
    // A device's outdated copy of content does not protect a file in which a user has repeated it.
    cluster
        .subtree("")
        .forEach((path, node) ->
            SimulatedUser.lines(node)
                .filter(user.copied::contains)
                .filter(line ->
                    clients.stream()
                        .noneMatch(it -> SimulatedUser.lines(it.disk, path).contains(line)))
                .forEach(onlyInCluster::add));
    user.release(onlyInCluster);
  }

  private void restoreCluster() {
    releaseWhatOnlyTheClusterHas();
    if (random.nextBoolean()) {
      trace.add("cluster restored");
      cluster.restore(backup);
    } else {
      trace.add("cluster rolled back");
      cluster.rollBack(backup);
    }
  }

  private void pass(SimulatedClient client) {
    if (!running.add(client)) {
      return;
    }
    Scan scan = pick(List.of(Scan.values()));
    log(client, "starts " + scan);
    int start = ++events;
    PassInvariants invariants = new PassInvariants(client, cluster);
    invariants.collectDuplicates(duplicates);
    Set<String> reported = new HashSet<>(reportedPaths(client));
    try {
      log(client, "ends " + syncAndConfirm(client, scan, reported).problems());
    } catch (IOException e) {
      log(client, "fails: " + e);
    } catch (Crash e) {
      client.disk.trimFeed();
      client.restart(client.options);
    }
    if (Boolean.getBoolean("verbose")) {
      trace.add(invariants.toString());
    }
    if (events == start) {
      check(invariants, client, reported);
    }
    new PassInvariants(client, cluster).collectDuplicates(duplicates);
    if (random.nextInt(6) == 0) {
      log(client, "loses power");
      client.disk.cutPower(random.nextInt(3));
      client.restart(client.options);
    }
    offline.remove(client);
    running.remove(client);
    checkWriterUntouched();
  }

  private static Set<String> reportedPaths(SimulatedClient client) {
    try {
      return client.state.problems().keySet();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// @param reported the problems before the pass
  private void check(PassInvariants invariants, SimulatedClient client, Set<String> reported) {

    duplicates.addAll(user.copied);
    boolean selectsAll =
        client.options.subtrees().isEmpty()
            && !invariants.hadIgnoreFile()
            && trees.values().stream()
                .flatMap(tree -> tree.subtree("").keySet().stream())
                .noneMatch(path -> path.startsWith(".skerryignore"));
    try {
      // Like an ignored directory, one that is known to be unreadable is outside the sync.
      invariants.checkNothingHalfApplied(
          duplicates,
          path -> selectsAll && !TreePath.isWithinAny(TreePath.parent(path), reported),
          reported);
      // One user may widen a mode or move an entry while another writes to it.
      if (!concurrent || user.cautious) {
        invariants.checkNoModeWidened(concurrent);
      }
      invariants.checkNoAclLost(duplicates);
    } catch (AssertionError e) {
      trace.add(invariants.toString());
      throw e;
    }
  }

  /// @param reported receives the problems that the user has seen before confirming
  private SyncReport syncAndConfirm(SimulatedClient client, Scan scan, Set<String> reported)
      throws IOException {
    calls = 0;
    SyncReport report = client.pair.sync(scan);
    boolean held = report.problems().stream().anyMatch(p -> p.kind().awaitsConfirmation());
    if (held) {
      report.problems().stream()
          .filter(it -> it.kind() == Problem.Kind.ERROR)
          .forEach(it -> reported.add(it.path()));
    }
    return held ? client.pair.confirm() : report;
  }

  private void intercept(SimulatedClient client, boolean remote, String call, String path)
      throws IOException {
    assertTrue(++calls < MAX_CALLS, "a pass does not terminate");
    String event = (remote ? "remote " : "local ") + call + " " + path;
    boolean modifies = !READS.contains(call);
    if (random.nextDouble() < (modifies ? 3 : 1) * faultRate) {
      log(client, "is interrupted before " + event);
      switch (random.nextInt(6)) {
        case 0 -> {
          log(client, "crashes");
          throw new Crash();
        }
        case 1 -> throw new IOException("injected I/O error");
        case 2 -> offline.add(client);
        case 3 -> pass(pick(clients));
        case 4 -> editOrMirror();
        default -> edit();
      }
    }
    if (remote && offline.contains(client)) {
      throw new OfflineException("injected disconnection", null);
    }
    Refusal refusal = refusals.get(remote ? client.remote : client.local);
    if (refusal != null) {
      refusal.intercept(call, path);
    }
    if (modifies) {
      changes++;
      log(client, event);
    }
  }

  private void heal() {
    trace.add("faults end");
    faultRate = 0;
    refusals.clear();
    clients.forEach(client -> client.remote.excluded = false);
    for (MemoryTree tree : trees.values()) {
      tree.allowAccess();
      tree.ignoresCase = false;
      // The rules in conflict copies of the ignore file apply too.
      tree.subtree("").keySet().stream()
          .filter(path -> path.startsWith(".skerryignore"))
          .forEach(tree::delete);
      tree.flush();
    }
    for (SimulatedClient client : clients) {
      client.restart(client.options.withDirection(Direction.BOTH).withSubtrees(List.of()));
    }
  }

  private void converge() throws IOException {
    for (int round = 0; round == 0 || changes > 0; round++) {

      assertTrue(round < MAX_ROUNDS, "the clients do not converge");
      changes = 0;
      for (SimulatedClient client : clients) {
        PassInvariants invariants = new PassInvariants(client, cluster);
        invariants.collectDuplicates(duplicates);
        log(client, "ends " + syncAndConfirm(client, Scan.RETRY, new HashSet<>()).problems());
        check(invariants, client, Set.of());
        if (Boolean.getBoolean("verbose")) {
          trace.add(invariants.toString());
        }
        checkWriterUntouched();
        for (Conflict conflict : client.pair.conflicts()) {
          assertTrue(concurrent, "conflict without concurrent edits");
          if (conflict.copy().isEmpty()) {
            log(client, "resolves " + conflict.path());
            client.pair.resolve(conflict.path(), Conflict.Choice.BOTH);
            changes++;
          }
        }
      }
    }
  }

  /// The only change to a device is that an entry takes the mode that the cluster has given it:
  /// after a save, which changes no permissions, or because it derives from a private entry.
  private void checkWriterUntouched() {
    if (concurrent) {
      return;
    }
    MemoryTree tree = tree(writer);
    assertEquals(expected, describe(tree, /* modes= */ false), "the only edited tree was modified");
    expectedModes.forEach((path, mode) -> {
      int now = mode(tree, path);
      assertTrue(
          now == mode
              || (tree.isDisk
                  && (now == (mode & 0700)
                      || (replaced.contains(TreePath.name(path))
                          && formerModes.contains(TreePath.name(path) + " " + now)))),
          () ->
              "the only edited tree was modified: %s has mode %o, not %o"
                  .formatted(path, now, mode));
    });
  }

  private void checkInvariants() throws IOException {
    checkOwners();
    for (SimulatedClient client : clients) {
      log(client, "is checked");
      client.disk.cutPower(0);

      // Entries that meet without a base keep different modes rather than widen access.
      boolean modes = !concurrent || sites;
      assertEquals(describe(cluster, modes), describe(client.disk, modes), "the trees differ");
      long traffic = client.remote.traffic;
      assertEquals(List.of(), client.pair.sync(Scan.FULL).problems(), "problems remain");
      assertEquals(0, changes, "a further pass made changes");
      assertEquals(traffic, client.remote.traffic, "a further pass transferred content");
    }
    Set<String> lost = user.required();
    lost.removeAll(SimulatedUser.lines(cluster, ""));
    assertEquals(Set.of(), lost, "content was lost");
    boolean merged = clients.stream().anyMatch(client -> !client.local.retained.isEmpty());
    for (Node node : cluster.subtree("").values()) {
      assertTrue(!node.entry().isFile() || user.wrote(node.content(), merged), "corrupt content");
    }
  }

  private Map<String, String> describe(MemoryTree tree, boolean modes) {
    Map<String, String> contents = tree.contents();
    contents.replaceAll((path, content) ->
        (sites ? tree.entry(path).attributes().metadata().owner() : "")
            + (modes ? Integer.toOctalString(mode(tree, path)) : "")
            + " "
            + (content.length() < 99 ? content.replace("\n", "") : content.hashCode()));
    return contents;
  }

  private MemoryTree tree(String name) {
    return Objects.requireNonNull(trees.get(name));
  }

  private void log(SimulatedClient client, String event) {
    trace.add("  " + client.options.localName() + " " + event);
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  @Override
  public void close() throws IOException {
    for (SimulatedClient client : clients) {
      client.close();
    }
  }
}
