package io.skerry.testkit.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.config.Yaml;
import io.skerry.json.Json;
import io.skerry.proto.types.Role;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.transport.security.MirrorToken;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests what a support bundle contains and omits.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class SupportBundleTest {
  private static final String PRIVATE = "confidential-marker";
  @TempDir Path home;

  @Test
  void operatorCollectsEverythingButSecrets(LocalCluster cluster) throws Exception {
    Path root = cluster.server("m1").directory().resolve("../..").normalize();
    List<String> secrets = secrets(cluster, root);
    Path leaky = leakyServer(cluster, secrets);
    CliRun cli = CliRun.ofNewOperator(cluster, home, "bundle-operator");

    cli.succeed("support-bundle", "b.zip", "--timeout=30", "--dir=" + root, "--dir=" + leaky);

    Map<String, String> entries = entries();
    assertContains(entries, "version.txt", "skerry ");
    assertContains(entries, "cluster/usage.json", "demo");
    assertContains(entries, "cluster/quorum.txt", "AVAILABLE");
    assertContains(entries, "servers/m1/config.yaml", "node: m1");
    assertContains(entries, "servers/s1/metrics.txt", "skerry_storage");
    assertContains(entries, "servers/leaky/server.log", "last message");
    String missing =
        Yaml.parse("manifest", entries.getOrDefault("manifest.json", ""))
            .section("missing")
            .values()
            .toString();
    assertFalse(missing.contains("cluster/") || missing.contains("servers/"), missing);
    String all = entries.toString();
    assertFalse(all.contains(PRIVATE));
    assertFalse(all.contains(System.getenv().getOrDefault("PATH", PRIVATE)));
    secrets.stream()
        .flatMap(it -> Pattern.compile("[\\w+/-]{24,}").matcher(it).results())
        .forEach(part -> assertFalse(all.contains(part.group()), part.group()));
    assertEquals(
        PosixFilePermissions.fromString("rw-------"),
        Files.getPosixFilePermissions(home.resolve("b.zip")));
  }

  @Test
  void worksWithoutAClusterAndNeverOverwrites() throws Exception {
    write("broken/conf/storage.yaml", PRIVATE + ": 1");
    Files.createSymbolicLink(
        Files.createDirectory(home.resolve("broken/log")).resolve("server.log"),
        write("private", PRIVATE));
    CliRun cli = new CliRun(home);

    cli.succeed("support-bundle", "b.zip", "--dir=broken");

    Map<String, String> entries = entries();
    assertContains(entries, "manifest.json", "\"cluster\":");
    assertContains(entries, "manifest.json", "storage.yaml is unreadable or invalid");
    assertFalse(entries.toString().contains(PRIVATE));
    assertEquals(1, cli.run(List.of("support-bundle", "b.zip")).exitCode());
    assertEquals(entries, entries());
  }

  private static List<String> secrets(LocalCluster cluster, Path root) throws IOException {
    List<String> secrets = new ArrayList<>();
    secrets.add(Files.readString(root.resolve("keys/master.key")));
    secrets.add(Files.readString(cluster.identity("admin").resolve("key.pem")));
    for (ClusterNode server : cluster.servers()) {
      secrets.add(Files.readString(server.directory().resolve("conf/tls/key.pem")));
    }
    try (Skerry admin = cluster.connect("admin")) {
      Duration ttl = Duration.ofMinutes(1);
      admin.cluster().createNamespace(TestNamespaces.plain("bundled"));
      admin.cluster().createUser("bundled", 0, List.of());
      Contents.write(
          admin.files(), "/bundled/" + PRIVATE, PRIVATE.getBytes(StandardCharsets.UTF_8));
      secrets.add(admin.cluster().createJoinToken(Role.USER, "bundled", "", "", ttl));
      secrets.add(admin.cluster().createAccessToken("bundled", "", ttl).text());
      secrets.add(admin.cluster().mirrors().createToken("bundled", ttl));
      admin.cluster().mirrors().revoke(MirrorToken.parse(secrets.getLast()).account().principal());
    }
    return secrets;
  }

  /// Creates a server directory whose log has every secret, both plain and as JSON.
  private Path leakyServer(LocalCluster cluster, List<String> secrets) throws IOException {
    String config = Files.readString(cluster.server("s1").directory().resolve("conf/storage.yaml"));
    write("leaky/conf/storage.yaml", config + "# " + PRIVATE);
    write("leaky/conf/vault-token", PRIVATE);
    write(
        "leaky/log/server.log",
        String.join(
            "\n",
            PRIVATE.repeat(300_000), // cut by the size limit
            String.join("\n", secrets),
            Json.text(secrets),
            Json.text(new TreeMap<>(Map.of("logger", "audit", "action", PRIVATE)).reversed()),
            "last message"));
    return home.resolve("leaky");
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(home.resolve(name).getParent());
    return Files.writeString(home.resolve(name), text);
  }

  private Map<String, String> entries() throws IOException {
    Map<String, String> entries = new TreeMap<>();
    try (var zip = new ZipInputStream(Files.newInputStream(home.resolve("b.zip")))) {
      for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        entries.put(
            entry.getName().replace("skerry-support/", ""),
            new String(zip.readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    return entries;
  }

  private static void assertContains(Map<String, String> entries, String name, String text) {
    assertTrue(
        entries.getOrDefault(name, "").contains(text),
        () -> name + " lacks " + text + ": " + entries.get("manifest.json"));
  }
}
