package io.skerry.testkit.fault;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.proto.types.Role;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server that cannot start exits with status 1, prints one line with the cause and the remedy,
/// and leaves its data unchanged.
@Order(1)
@Tag("e2e")
@Tag("long")
class StartupFailureTest {
  private static final String TLS_STORAGE = "conf/tls/";
  private static final int RECORD_HEADER_BYTES = 7;
  private static final Duration YEARS = Duration.ofDays(800);

  @TempDir static Path directory;
  private static LocalCluster cluster;
  private static Path snapshot;

  @BeforeAll
  static void start() throws IOException {
    cluster =
        LocalCluster.start(
            new ClusterSpec(1, 0, 1, "256m").withProcesses(), directory.resolve("cluster"));
    cluster.addStorageNode();
    cluster.awaitStorageNodesUp(1);
    cluster.stop("s1");
    cluster.stop("m1");
    snapshot = directory.resolve("kept");
    copy(nodes(), snapshot);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  @AfterEach
  void restore() throws IOException {
    delete(nodes());
    copy(snapshot, nodes());
  }

  @Test
  void rejectsPortInUse() throws Exception {
    for (String name : List.of("s1", "m1")) {
      String listen = setting(name, "listen");
      int port = Integer.parseInt(listen.substring(listen.lastIndexOf(':') + 1));
      try (ServerSocket taken = new ServerSocket()) {
        taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        assertRefused(name, "cannot listen on " + listen);
      }
    }
  }

  @Test
  void rejectsDataOfAnotherNodeOrCluster() throws Exception {
    replace(dir("s1").resolve("data/identity"), "node: s1", "node: s9");
    assertRefused("s1", "belongs to node s9", "use another directory");
    restore();
    replace(dir("s1").resolve("data/identity"), "cluster: ", "cluster: x");
    assertRefused("s1", "not to node s1 of cluster", "use another directory");
  }

  @Test
  void rejectsDataOfAnotherRole() throws Exception {
    set("s1", "dataDir", dir("m1").resolve("data").toString());
    assertRefused("s1", "is not a storage node directory", "use an empty directory");
    set("m1", "dataDir", dir("s1").resolve("data").toString());
    assertRefused("m1", "is not metadata server data", "use an empty directory");
  }

  @Test
  void rejectsWrongIncarnation() throws Exception {
    String incarnation = setting("m1", "incarnation");
    long other = Long.parseLong(incarnation) - 1;
    set("m1", "incarnation", Long.toString(other));
    assertRefused("m1", "incarnation");
  }

  @Test
  void rejectsCertificateWithWrongIssuerOrIdentity() throws Exception {
    Path conf = dir("s1").resolve(TLS_STORAGE);
    Instant now = Instant.now();
    writeForeignCredentials(conf, Role.STORAGE, "s1", now);
    Files.copy(
        snapshot.resolve("s1").resolve(TLS_STORAGE).resolve("authority.pem"),
        conf.resolve("authority.pem"),
        StandardCopyOption.REPLACE_EXISTING);
    assertRefused("s1", "was not issued by");
    writeForeignCredentials(conf, Role.STORAGE, "s2", now);
    assertRefused("s1", "identifies skerry://", "/storage/s2");
    writeForeignCredentials(conf, Role.METADATA, "s1", now);
    assertRefused("s1", "identifies skerry://", "/metadata/s1");
  }

  @Test
  void rejectsExpiredOrNotYetValidCertificate() throws Exception {
    Path conf = dir("s1").resolve(TLS_STORAGE);
    writeForeignCredentials(conf, Role.STORAGE, "s1", Instant.now().minus(YEARS));
    assertRefused("s1", "expired at", "current time: ", "join again");
    writeForeignCredentials(conf, Role.STORAGE, "s1", Instant.now().plus(YEARS));
    assertRefused("s1", "is not valid until", "799 days behind", "must be corrected");
  }

  @Test
  void rejectsMissingOrWorldReadableKey() throws Exception {
    Path key = dir("s1").resolve(TLS_STORAGE).resolve("key.pem");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
    assertRefused("s1", "is accessible to other users", "chmod 600 " + key);
    Files.delete(key);
    assertRefused("s1", "no such file: " + key);
  }

  @Test
  void rejectsUnknownConfigurationKey() throws Exception {
    Files.writeString(config("s1"), Files.readString(config("s1")) + "colour: blue\n");
    int line = Files.readAllLines(config("s1")).size();
    assertRefused("s1", "storage.yaml:" + line, "unknown key \"colour\"");
    Files.writeString(config("m1"), Files.readString(config("m1")) + "colour: blue\n");
    line = Files.readAllLines(config("m1")).size();
    assertRefused("m1", "metadata.yaml:" + line, "unknown key \"colour\"");
  }

  @Test
  void rejectsCorruptDatabase() throws Exception {
    Files.writeString(dir("s1").resolve("data/chunks/CURRENT"), "nonsense");
    assertRefused("s1", dir("s1").resolve("data/chunks").toString(), "no data was modified");
    Path manifest = manifest(dir("m1").resolve("data/group-0/state"));
    Files.write(manifest, new byte[] {1, 2, 3});
    assertRefused(
        "m1",
        "group-0/state",
        "is corrupt",
        "nothing was changed",
        "Move this group's whole directory");
  }

  @Test
  void rejectsCorruptOrMissingVoteFile() throws Exception {
    Path vote = dir("m1").resolve("data/group-1/vote/raft_meta");
    byte[] corrupt = {0, 0, 0, 9, 1, 2};
    Files.write(vote, corrupt);
    String error = startupError("m1");
    assertTrue(error.contains(vote + " is corrupt; move this group's whole directory"), error);
    assertArrayEquals(corrupt, Files.readAllBytes(vote));
    Files.delete(vote);
    error = startupError("m1");
    assertTrue(error.contains("is missing its Raft vote file " + vote), error);
    assertFalse(Files.exists(vote));
  }

  @Test
  void rejectsFilesWithFlippedBytes() throws Exception {
    List<Corruption> cases =
        List.of(
            new Corruption("s1", "data/chunks", "MANIFEST-.*", "chunks"),
            new Corruption("m1", "data/group-0/state", "MANIFEST-.*", "group-0/state"),
            new Corruption("m1", "data/group-0/state", "CURRENT", "group-0/state"),
            new Corruption("m1", "data/group-0/log", "segment-0\\.log", "group-0"));
    for (Corruption corruption : cases) {
      Path file = largest(dir(corruption.server()).resolve(corruption.dir()), corruption.file());
      flip(file);
      byte[] flipped = Files.readAllBytes(file);
      // Compare only this file: the state store opens before the Raft log and may rewrite its own
      // files.
      String error = startupError(corruption.server());
      assertTrue(error.contains(corruption.expectedError()), corruption + ": " + error);
      assertArrayEquals(flipped, Files.readAllBytes(file), corruption.toString());
      restore();
    }
  }

  /// A file to corrupt, selected by a regex, and the text that the error must contain.
  private record Corruption(String server, String dir, String file, String expectedError) {}

  private static Path largest(Path dir, String name) throws IOException {
    try (Stream<Path> files = Files.walk(dir)) {
      return files
          .filter(file -> file.getFileName().toString().matches(name))
          .max(Comparator.comparingLong(file -> file.toFile().length()))
          .orElseThrow(() -> new IllegalStateException("no " + name + " in " + dir));
    }
  }

  /// Flips bytes in the used part of a file, ignoring the zero padding at the end of a log segment.
  private static void flip(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int used = bytes.length;
    while (used > 0 && bytes[used - 1] == 0) {
      used--;
    }
    int from = file.toString().contains("MANIFEST-") ? payloadStart(bytes, used / 4) : used / 4;
    for (int offset = from; offset < from + Math.min(8, used / 2); offset++) {
      bytes[offset] ^= 0x5a;
    }
    Files.write(file, bytes);
  }

  /// Returns the start of the payload of the manifest record that contains an offset. RocksDB takes
  /// a corrupt length in a record's header for a torn final write.
  private static int payloadStart(byte[] manifest, int offset) {
    ByteBuffer records = ByteBuffer.wrap(manifest).order(ByteOrder.LITTLE_ENDIAN);
    int payload = 0;
    for (int next = 0; next <= offset; ) {
      payload = next + RECORD_HEADER_BYTES;
      next = payload + records.getChar(next + Integer.BYTES);
    }
    return payload;
  }

  private static void assertRefused(String name, String... expectedParts) throws Exception {
    String before = digest();
    String error = startupError(name);
    for (String part : expectedParts) {
      assertTrue(error.contains(part), part + " is not in: " + error);
    }
    assertEquals(before, digest(), "data was modified: " + error);
  }

  /// Starts a server that is expected to fail and returns its single error line.
  private static String startupError(String name) {
    ClusterNode.ExitResult exit = cluster.server(name).startExpectingFailure();
    assertEquals(1, exit.exitCode(), exit.toString());
    List<String> error = exit.stderr().stream().filter(line -> !line.isBlank()).toList();
    assertEquals(1, error.size(), exit.toString());
    return error.getFirst();
  }

  /// Hashes both data directories, except lock files, RocksDB info logs and native libraries.
  private static String digest() throws Exception {
    MessageDigest sum = MessageDigest.getInstance("SHA-256");
    for (String name : List.of("s1", "m1")) {
      Path data = dir(name).resolve("data");
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
          String relative = data.relativize(file).toString();
          if (!relative.matches("(.*/)?(LOCK|LOG|LOG\\.old.*|server\\.lock)|native/.*")) {
            sum.update(relative.getBytes(StandardCharsets.UTF_8));
            sum.update(Files.readAllBytes(file));
          }
        }
      }
    }
    return HexFormat.of().formatHex(sum.digest());
  }

  /// Writes a certificate, key and CA certificate for the given identity, issued by an unrelated
  /// CA.
  private static void writeForeignCredentials(Path conf, Role role, String name, Instant issuedAt)
      throws Exception {
    String clusterName = setting("s1", "cluster");
    CertificateAuthority ca = CertificateAuthority.create(clusterName, issuedAt);
    KeyPair pair = CertificateAuthority.newKeyPair();
    byte[] certificate =
        ca.issue(new PeerIdentity(clusterName, role, name), pair.getPublic(), List.of(), issuedAt)
            .getEncoded();
    Files.writeString(conf.resolve("certificate.pem"), Pem.encode("CERTIFICATE", certificate));
    Files.writeString(
        conf.resolve("key.pem"), Pem.encode("PRIVATE KEY", pair.getPrivate().getEncoded()));
    Files.writeString(
        conf.resolve("authority.pem"), Pem.encode("CERTIFICATE", ca.certificate().getEncoded()));
  }

  private static Path manifest(Path state) throws IOException {
    try (Stream<Path> files = Files.walk(state)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("MANIFEST"))
          .findFirst()
          .orElseThrow();
    }
  }

  private static Path nodes() {
    return dir("s1").resolveSibling("");
  }

  private static Path dir(String name) {
    return cluster.server(name).directory();
  }

  private static Path config(String name) {
    return dir(name).resolve(name.startsWith("s") ? "conf/storage.yaml" : "conf/metadata.yaml");
  }

  private static String setting(String name, String key) throws IOException {
    return Files.readAllLines(config(name)).stream()
        .filter(line -> line.startsWith(key + ": "))
        .map(line -> line.substring(key.length() + 2).replace("\"", "").strip())
        .findFirst()
        .orElseThrow();
  }

  private static void set(String name, String key, String value) throws IOException {
    List<String> lines =
        Files.readAllLines(config(name)).stream()
            .map(line -> line.startsWith(key + ": ") ? key + ": " + value : line)
            .toList();
    Files.write(config(name), lines);
  }

  private static void replace(Path file, String old, String replacement) throws IOException {
    String text = Files.readString(file);
    assertTrue(text.contains(old), file + " does not contain " + old + ":\n" + text);
    Files.writeString(file, text.replace(old, replacement));
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(
            file, to.resolve(from.relativize(file).toString()), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  private static void delete(Path tree) throws IOException {
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
