package io.skerry.testkit.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileAttributes;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.admin.NewS3Key;
import io.skerry.client.admin.StoreSpec;
import io.skerry.client.config.Profiles;
import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.ContentTag;
import io.skerry.client.s3.ObjectMetadata;
import io.skerry.client.s3.ObjectWriter;
import io.skerry.client.s3.WriteCondition;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyStore;
import io.skerry.mirror.MirrorPairing;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.provision.local.LocalLayout;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.sync.replica.OfflineReplica;
import io.skerry.syncdaemon.jobs.ClusterSelection;
import io.skerry.syncdaemon.jobs.LocalJobs;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.mirror.TwoSites;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Writes a [Sample]. Only `testkit/releases/freeze` runs it.
@Tag("e2e")
final class SampleGenerator {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Duration RETENTION = Duration.ofDays(Sample.RETENTION_DAYS);

  /// Logs, locks of processes and reserved space.
  private static final String OMITTED = "LOG(\\.old.*)?|server\\.log|.*pid.*|ballast|init\\.yaml";

  private final Sample sample = new Sample(Path.of(Sample.ORIGIN));
  private final Map<String, CertificateAuthority> authorities = new HashMap<>();

  @Test
  void generate() throws Exception {
    Files.createDirectory(sample.root());
    Files.writeString(sample.created(), Instant.now().toString());
    try (LocalCluster a = start("a", 3);
        LocalCluster b = start("b", 1);
        Skerry admin = a.connect("admin");
        Skerry partner = b.connect("admin");
        Skerry alice = a.connect("alice")) {
      a.addWorker("w1");
      createNamespaces(admin.cluster());
      writeFiles(alice.files());
      writeHistory(alice.files());
      // The rows so far are then in the database, and the later ones only in the Raft log.
      a.stop("m1");
      a.restart("m1");
      a.awaitAllUp();
      writeObjects(alice.files().extension(Bucket.Source.class).at("/demo/bucket"));
      awaitBackgroundWork(admin.cluster());
      backUp(admin.cluster());
      mirror(admin, partner);
      synchronize(admin.cluster(), alice);
      exportBucket(alice.cluster());
      stop("a", a, admin);
      stop("b", b, partner);
    }
    extendCertificates();
    archive(Path.of(Objects.requireNonNull(System.getProperty("skerry.sample"))));
  }

  private LocalCluster start(String name, int nodes) {
    ClusterSpec spec =
        new ClusterSpec(1, nodes, 1, "256m")
            .withSetting("openFileLease", "2s")
            .withSetting("placement.groupsPerNode", "2");
    LocalLayout layout = sample.cluster(name);
    return LocalCluster.start(spec, layout.dir(), node -> rememberAuthority(layout, node));
  }

  private void rememberAuthority(LocalLayout layout, ClusterNode node) {
    Path file = node.directory().resolve("conf/bootstrap.bin");
    try {
      if (Files.exists(file)) {
        BootstrapMaterial material = BootstrapMaterial.read(file);
        KeyRing keys = new KeyRing(KeyStore.open(layout.masterKey()));
        List<Secret> secrets = material.secrets();
        authorities.put(material.cluster(), keys.ca(secrets.get(0), secrets.get(1)));
      }
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private void createNamespaces(ClusterAdmin admin) throws IOException {
    admin.stores().add(StoreSpec.of("cold", "file:" + Files.createDirectory(sample.store())));
    String days = Sample.RETENTION_DAYS + "d";
    // With one voter, files are stored inline only if one replica suffices.
    admin.updateNamespace(
        "demo",
        NamespaceSettings.parse(
            Map.of(
                "min-replicas", "1", "trash", days, "versions", "5", "versions-max-age", "none")));
    Map<String, Map<String, String>> others =
        Map.of(
            "coded", Map.of("erasure-coding", "rs-2-1", "erasure-coding-after", "1s"),
            "tiered", Map.of("store", "cold", "keep-local", "0s"),
            "mirrored", Map.of("quota-bytes", "1GiB"));
    for (var namespace : others.entrySet()) {
      admin.createNamespace(
          NamespaceSpec.of(namespace.getKey())
              .withOwner("alice")
              .withReplicas(2, 2)
              .with(NamespaceSettings.parse(Map.of("compression", "zstd")))
              .with(NamespaceSettings.parse(namespace.getValue())));
    }
  }

  private static void writeFiles(FileSystem files) throws IOException {
    files.createDirectory("/demo/dir", 0700);
    for (var file : Sample.FILES.entrySet()) {
      Contents.writeToAll(files, file.getKey(), Sample.content(file.getKey(), file.getValue()));
    }
    Contents.write(files, Sample.TIERED, Sample.content(Sample.TIERED, Sample.TIERED_BYTES));
    files.createSymbolicLink("/demo/symlink", "inline");
    files.createLink("/demo/dir/hardlink", "/demo/inline");
    files
        .attributes()
        .set("/demo/inline", "user.color", Sample.content("red", 3), FileAttributes.SetMode.ANY);
    files.shares().add("/demo/dir", "user:bob", NamespaceRole.READER, _ -> {});
    files.createDirectory("/demo/bucket", 0755);
  }

  private static void writeHistory(FileSystem files) throws IOException {
    Contents.write(files, "/demo/edited", Sample.content("first", 20_000));
    files.snapshots().create("demo", "before");
    Contents.overwrite(files, "/demo/edited", Sample.content("second", 20_000));
    Contents.write(files, "/demo/deleted", Sample.content("deleted", 100));
    files.delete("/demo/deleted");
  }

  private static void writeObjects(Bucket bucket) throws IOException {
    bucket.setVersioning(true);
    try (ObjectWriter writer = bucket.write("a/object", 100)) {
      writer.write(Sample.content("object", 100), 0, 100);
      writer.publish(new ContentTag("tag", ""), new ObjectMetadata("", "k=v"), WriteCondition.NONE);
    }
    bucket.delete("a/object", "", Optional.empty());
  }

  private static void awaitBackgroundWork(ClusterAdmin admin) {
    await().atMost(TIMEOUT).until(() -> admin.namespace("coded").erasureCodedBytes() > 0);
    await()
        .atMost(TIMEOUT)
        .until(() -> admin.namespace("tiered").dataLocation().externalBytes() > 0);
  }

  private void backUp(ClusterAdmin admin) throws IOException {
    admin.backups().await(admin.backups().begin("cold", RETENTION).id(), TIMEOUT, _ -> {});
    admin.backups().create(sample.backup(), RETENTION);
  }

  private void mirror(Skerry admin, Skerry partner) throws IOException {
    admin.cluster().partners().nameSite("a");
    partner.cluster().partners().nameSite("b");
    MirrorPairing.createNamespaceIfMissing(partner.cluster(), "mirrored");
    var request =
        new MirrorPairing.Request(
            "mirrored",
            partner.cluster().mirrors().createToken("mirrored", TIMEOUT),
            Optional.empty(),
            MirrorPairing.Mode.PUSH,
            Optional.empty(),
            false,
            Set.of("alice", "bob"),
            false,
            false);
    TwoSites.runOnce(MirrorPairing.pair(admin, sample.links(), request).directory().path());
  }

  /// Leaves the folder and the offline replica with changes that they have not exchanged.
  private void synchronize(ClusterAdmin admin, Skerry alice) throws Exception {
    CliRun cli = new CliRun(Files.createDirectory(sample.home()));
    cli.succeed("join", admin.createJoinToken(Role.USER, "alice", "", "", TIMEOUT));
    Files.createDirectory(sample.folder());
    for (String name : List.of("local", "remote")) {
      Files.writeString(sample.folder().resolve(name), "old");
    }
    cli.succeed("sync", sample.folder().toString(), "/demo/folder");
    var profile = new Profiles(sample.user()).defaultProfile();
    new LocalJobs(sample.user(), ReleasedDataTest.FAIL_ON_ERROR)
        .add(
            Optional.of("job"),
            FolderSettings.of(sample.folder(), "/demo/folder", "laptop"),
            ClusterSelection.of(
                sample.user(), profile, Optional.empty(), Optional.empty(), Optional.empty()),
            Optional.empty());
    Files.writeString(sample.folder().resolve("local"), "edited locally");
    Contents.overwrite(alice.files(), "/demo/folder/remote", Sample.content("edited", 6));
    try (var replica = openReplica(alice)) {
      replica.write("synced", Sample.content("synced", 100));
      replica.awaitSynced(TIMEOUT);
    }
  }

  private void exportBucket(ClusterAdmin alice) throws IOException {
    NewS3Key key = alice.credentials().createS3Key("", "", Duration.ZERO, TokenScope.FULL);
    Files.write(sample.s3Key(), List.of(key.accessKeyId(), key.secretAccessKey()));
    new CliRun(sample.home()).succeed("s3", "export", "/demo/dir", "exported");
  }

  private OfflineReplica openReplica(Skerry client) throws IOException {
    return OfflineReplica.open(sample.replica(), client, "/demo/replica", Sample.replicaKey());
  }

  /// Crashes `s1` and, once it has noticed, the metadata server. Stops the others gracefully.
  private void stop(String name, LocalCluster cluster, Skerry admin) throws IOException {
    String id = admin.cluster().describe().cluster();
    Contents.writeToAll(admin.files(), "/demo/last", Sample.content("last", 50_000));
    crash(cluster, "s1");
    cluster.servers().stream()
        .map(ClusterNode::name)
        .filter(node -> !node.equals("m1"))
        .forEach(cluster::stop);
    cluster.awaitStorageNodesUp(0);
    crash(cluster, "m1");
    LocalLayout layout = sample.cluster(name);
    var nodes = cluster.servers().stream().map(ClusterNode::node).toList();
    layout.write(new LocalLayout.Description(id, nodes, /* demo= */ true));
    assertTrue(Sample.entries(layout.node("s1").resolve("data/open")).size() > 1);
    if (name.equals("a")) {
      try (Skerry alice = cluster.connect("alice");
          var replica = openReplica(alice)) {
        replica.write("pending", Sample.content("pending", 100));
      }
    }
  }

  /// Leaves the files that an idle server has while it runs, as SIGKILL would.
  private static void crash(LocalCluster cluster, String name) throws IOException {
    Path data = cluster.server(name).directory().resolve("data");
    Path image = data.resolveSibling("image");
    FileUtils.copyDirectory(data.toFile(), image.toFile(), it -> !it.getName().matches(OMITTED));
    cluster.kill(name);
    LocalLayout.delete(data);
    DurableFiles.rename(image, data);
  }

  /// Reissues all certificates until their CA expires, in 20 years, and without the device, whose
  /// record expires earlier.
  private void extendCertificates() throws IOException, GeneralSecurityException {
    for (Path file : Sample.entries(sample.root())) {
      if (file.endsWith("certificate.pem")) {
        X509Certificate old = Pem.certificates(Files.readString(file)).getFirst();
        PeerIdentity identity = PeerIdentity.of(old).orElseThrow();
        CertificateAuthority ca = Objects.requireNonNull(authorities.get(identity.cluster()));
        var issuance =
            new CertificateAuthority.Issuance(
                old.getSerialNumber().add(BigInteger.ONE),
                Instant.now(),
                Optional.of(ca.certificate().getNotAfter().toInstant()),
                Optional.empty());
        List<String> hosts = CertificateAuthority.hosts(old);
        Files.writeString(file, ca.chain(ca.issue(identity, old.getPublicKey(), hosts, issuance)));
      }
    }
  }

  private void archive(Path file) throws IOException {
    Files.deleteIfExists(file);
    try (var zip = FileSystems.newFileSystem(file, Map.of("create", true))) {
      for (Path source : Sample.entries(sample.root())) {
        Path target = zip.getPath("/", sample.root().relativize(source).toString());
        if (Files.isDirectory(source)) {
          Files.createDirectories(target);
        } else if (!String.valueOf(source.getFileName()).matches(OMITTED)) {
          String text = Files.readString(source, ISO_8859_1);
          for (String property : List.of("user.dir", "java.home")) {
            assertFalse(text.contains(System.getProperty(property)), source::toString);
          }
          Files.copy(source, target);
        }
      }
    }
  }
}
