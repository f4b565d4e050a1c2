package io.skerry.testkit.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.FileSystem;
import io.skerry.client.ShareStatus;
import io.skerry.client.Skerry;
import io.skerry.client.admin.NewS3Key;
import io.skerry.mirror.MirrorPairing;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.console.TestConsole;
import io.skerry.testkit.console.TestSharedConsole;
import io.skerry.testkit.mirror.TwoSites;
import io.skerry.testkit.s3.TestGateway;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P5: three users work at random through every front end, and each reads exactly what an
/// [AccessModel] allows, also after a restore from a backup and after a failover.
@Tag("e2e")
@Order(3)
@Requires(Requires.Feature.FUSE)
class P5AccessModelTest {
  private static final List<String> USERS = List.of("ann", "ben", "cyd");
  private static final List<String> DIRECTORIES = List.of("red", "green", "blue");
  private static final int STEPS = Integer.getInteger("skerry.access.steps", 40);
  private static final long DEFAULT_SEED = 20260101;

  @TempDir Path directory = Path.of("");

  private final long seed =
      "random".equals(System.getProperty("seed"))
          ? System.nanoTime()
          : Long.getLong("seed", DEFAULT_SEED);
  private final Random random = new Random(seed);
  private final AccessModel model = new AccessModel(Optional.empty());

  /// Models that lack one rule each, as long as nothing has contradicted them.
  private final Map<AccessModel.Rule, AccessModel> weakened = new EnumMap<>(AccessModel.Rule.class);

  private final Map<String, NewS3Key> keys = new HashMap<>();
  private final Map<String, FrontEnds> users = new HashMap<>();
  private final Map<String, TestConsole> visitors = new HashMap<>();
  private final List<String> log = new ArrayList<>();
  private int names;

  @Test
  void usersReadWhatTheModelAllows() throws Exception {
    for (AccessModel.Rule rule : AccessModel.Rule.values()) {
      weakened.put(rule, new AccessModel(Optional.of(rule)));
    }
    try (TwoSites sites = new TwoSites(directory)) {
      LocalCluster cluster = sites.a().cluster();
      setUp(sites.a());
      Path backup = directory.resolve("backup");
      work(
          cluster,
          sites.a(),
          () -> sites.a().admin().cluster().backups().create(backup, Duration.ofHours(1)));
      cluster.restoreMetadata(backup);
      apply(AccessModel::recover);

      try (Skerry admin = cluster.connect("restorer")) {
        var restored = new TwoSites.Site("a", cluster, admin);
        Path link = mirror(sites, restored, FrontEnds.NAMESPACE);
        Path buckets = mirror(sites, restored, "s3");
        TwoSites.runOnce(buckets);
        work(cluster, restored, () -> TwoSites.runOnce(link));
        TwoSites.at(sites.b(), link).failover(false);
        TwoSites.at(sites.b(), buckets).failover(false);
        apply(AccessModel::recover);
        // This round tells the former primary of its successor, and freezes it.
        assertThrows(IOException.class, () -> TwoSites.runOnce(link));
        work(cluster, sites.b(), () -> {});
      }
    } catch (Exception | AssertionError e) {
      log.forEach(System.out::println);
      throw new AssertionError(
          "-Dseed=%d, after: %s".formatted(seed, log.isEmpty() ? "set-up" : log.getLast()), e);
    }
    if (seed == DEFAULT_SEED) {
      assertEquals(Set.of(), weakened.keySet(), "no step depended on these rules");
    }
  }

  private static Path mirror(TwoSites sites, TwoSites.Site primary, String namespace)
      throws IOException {
    return sites.pair(primary, sites.b(), namespace, MirrorPairing.Mode.PUSH).directory().path();
  }

  private void setUp(TwoSites.Site site) throws IOException {
    CliRun admin = CliRun.of(site.cluster(), directory.resolve("admin"), List.of("admin"));
    admin.succeed("store", "add", "nas", "file:" + directory.resolve("nas"));
    admin.succeed("namespace", "create", FrontEnds.NAMESPACE, "--replicas", "1");
    for (String user : USERS) {
      Path home = directory.resolve("joined-" + user);
      new CliRun(home)
          .succeed(
              "join",
              admin.succeed("user", "invite", user).replaceAll("(?s).*skerry join (\\S+).*", "$1"));
      try (Stream<Path> found = Files.find(home, 8, (it, _) -> it.endsWith("key.pem"))) {
        Files.move(found.findFirst().orElseThrow().getParent(), site.cluster().identity(user));
      }
    }
    try (TestGateway gateway = TestGateway.http(site.cluster())) {
      for (String user : USERS) {
        keys.put(user, gateway.newKey(user));
      }
      for (String name : DIRECTORIES) {
        admin.succeed("mkdir", FrontEnds.absolute(name));
        admin.succeed("s3", "export", FrontEnds.absolute(name), name);
        for (String user : USERS) {
          admin.succeed("share", "add", FrontEnds.absolute(name), "user:" + user, "--write");
          apply(it -> it.share(name, user));
        }
      }
    }
  }

  private interface Action {
    void run() throws Exception;
  }

  /// Checks everything, and runs random steps with a checkpoint in the middle.
  ///
  /// @param home where the users' devices have joined
  private void work(LocalCluster home, TwoSites.Site site, Action checkpoint) throws Exception {
    try (TestGateway gateway = TestGateway.http(site.cluster());
        TestSharedConsole console = new TestSharedConsole(site.cluster())) {
      connect(home, site, gateway, console);
      checkAll();
      for (int step = 0; step < STEPS; step++) {
        if (step == STEPS / 2) {
          checkpoint.run();
          apply(AccessModel::checkpoint);
          log.add("checkpoint");
        }
        step(site.admin().files());
      }
      if (!site.cluster().equals(home)) {
        copyPrivateFile(site.admin().files());
      }
      checkAll();
    } finally {
      for (FrontEnds user : users.values()) {
        user.close();
      }
      users.clear();
    }
  }

  private void connect(
      LocalCluster home, TwoSites.Site site, TestGateway gateway, TestSharedConsole console)
      throws IOException {
    for (String user : USERS) {
      users.put(
          user,
          new FrontEnds(
              home,
              user,
              gateway.client(Objects.requireNonNull(keys.get(user))),
              Files.createTempDirectory(directory, user)));
    }
    for (String name : DIRECTORIES) {
      String url =
          site.admin()
              .files()
              .shares()
              .createLink(FrontEnds.absolute(name), Duration.ZERO, "", "")
              .url();
      visitors.put(name, console.with("link." + url.substring(url.lastIndexOf('/') + 1)));
    }
  }

  private void apply(Consumer<AccessModel> change) {
    change.accept(model);
    weakened.values().forEach(change);
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private void step(FileSystem admin) throws Exception {
    String user = pick(USERS);
    String target = pick(DIRECTORIES);
    boolean member = model.isMember(user, target);
    if (!member || random.nextInt(8) == 0) {
      changeShare(admin, target, user, !member);
      return;
    }
    List<String> readable =
        model.files().keySet().stream().filter(it -> model.read(user, it).isPresent()).toList();
    String path = target + "/f" + ++names;
    if (readable.isEmpty() || random.nextInt(3) == 0) {
      AccessModel.Mode mode = pick(List.of(AccessModel.Mode.values()));
      FrontEnds.Kind kind = pick(FrontEnds.creating(mode));
      log.add("%s creates %s, %s, by %s".formatted(user, path, mode, kind));
      String content = "c" + names;
      of(user).create(kind, path, mode, content);
      apply(it -> it.create(user, path, mode, content));
      check(path);
    } else {
      check(change(user, pick(readable), path));
    }
  }

  /// Few random steps copy a private file to where another member looks, so this one always does.
  private void copyPrivateFile(FileSystem admin) throws Exception {
    for (String user : USERS) {
      if (!model.isMember(user, "red")) {
        changeShare(admin, "red", user, true);
      }
    }
    of("ann").create(FrontEnds.Kind.LIBRARY, "red/secret", AccessModel.Mode.PRIVATE, "secret");
    apply(it -> it.create("ann", "red/secret", AccessModel.Mode.PRIVATE, "secret"));
    of("ann").copy(FrontEnds.Kind.S3, "red/secret", "red/copy");
    apply(it -> it.copy("ann", "red/secret", "red/copy"));
  }

  private void changeShare(FileSystem admin, String name, String user, boolean add)
      throws IOException {
    log.add("%s %s %s".formatted(add ? "share" : "unshare", name, user));
    String path = FrontEnds.absolute(name);
    if (add) {
      admin.shares().add(path, "user:" + user, NamespaceRole.WRITER, _ -> {});
      apply(it -> it.share(name, user));
    } else {
      for (ShareStatus share : admin.shares().covering(path)) {
        if (share.grantee().equals("user:" + user)) {
          admin.shares().remove(share, _ -> {});
        }
      }
      apply(it -> it.unshare(name, user));
    }
  }

  /// Changes a file that the user can read, and returns the path of the result.
  private String change(String user, String file, String free) throws Exception {
    FrontEnds.Kind kind = pick(List.of(FrontEnds.Kind.values()));
    List<String> actions =
        model.file(file).owner().equals(user)
            ? List.of("copy", "save", "move", "chmod")
            : List.of("copy", "save");
    String action = pick(actions);
    log.add("%s: %s %s (%s) by %s".formatted(user, action, file, free, kind));
    String content = "c" + names;
    boolean secret = !model.file(file).isPrivate();
    switch (action) {
      case "copy" -> {
        of(user).copy(kind, file, free);
        apply(it -> it.copy(user, file, free));
      }
      case "move" -> {
        of(user).move(kind, file, free);
        apply(it -> it.move(file, free));
      }
      case "save" -> {
        of(user).save(kind, file, content);
        apply(it -> it.save(user, file, content));
      }
      default -> {
        of(user).chmod(kind, file, secret);
        apply(it -> it.chmod(file, secret));
      }
    }
    return model.files().containsKey(free) ? free : file;
  }

  private FrontEnds of(String user) {
    return Objects.requireNonNull(users.get(user));
  }

  private void check(String path) throws Exception {
    for (String user : USERS) {
      compare(user, path, pick(List.of(FrontEnds.Kind.values())));
    }
    compare(AccessModel.VISITOR, path, FrontEnds.Kind.CONSOLE);
  }

  private void checkAll() throws Exception {
    for (String path : model.files().keySet()) {
      for (String user : USERS) {
        compare(user, path, FrontEnds.Kind.LIBRARY);
      }
    }
  }

  private void compare(String user, String path, FrontEnds.Kind kind) throws Exception {
    Optional<String> actual =
        user.equals(AccessModel.VISITOR)
            ? FrontEnds.preview(
                Objects.requireNonNull(visitors.get(AccessModel.directoryOf(path))), "/" + path)
            : of(user).read(kind, path);
    assertEquals(model.read(user, path), actual, "%s reads %s by %s".formatted(user, path, kind));
    weakened.values().removeIf(it -> !it.read(user, path).equals(actual));
  }
}
