package io.skerry.client.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProfilesTest {
  @TempDir private Path directory;

  @BeforeEach
  void writeLocalClusterFile() throws IOException {
    Path dir = Files.createDirectory(directory.resolve(LocalClusterFile.DIR));
    Files.writeString(
        dir.resolve(LocalClusterFile.FILE),
        """
        cluster: here
        servers: ["h:1", "h:2"]
        identity: alice
        identities:
          alice: {certificate: c.pem, key: k.pem, ca: a.pem}
        """);
    new LocalClusterFile(dir).trust(environment(directory));
  }

  private ProcessEnvironment environment(Path workingDirectory) {
    return new ProcessEnvironment(Map.of(), workingDirectory, directory);
  }

  @Test
  void downloadedClusterIsNotDiscovered(@TempDir Path download) throws IOException {
    Path own = directory.resolve(LocalClusterFile.DIR);
    Path planted = Files.createSymbolicLink(download.resolve(LocalClusterFile.DIR), own);
    Profiles profiles = new Profiles(environment(download.resolve("below")));
    assertThrows(ConfigurationException.class, () -> profiles.resolve("here"));

    Files.delete(planted);
    Files.createDirectory(planted);
    Files.copy(own.resolve(LocalClusterFile.FILE), planted.resolve(LocalClusterFile.FILE));
    assertThrows(ConfigurationException.class, () -> profiles.resolve("here"));
    assertEquals(Map.of(), profiles.resolve("h:1").identities());
  }

  @Test
  void overwrittenClusterFileIsNotTrusted() throws IOException {
    Path file = directory.resolve(LocalClusterFile.DIR).resolve(LocalClusterFile.FILE);
    Files.writeString(file, Files.readString(file).replace("h:1", "attacker:1"));
    assertThrows(ConfigurationException.class, () -> resolve("here"));
  }

  private Profile resolve(String name) {
    return new Profiles(environment(directory)).resolve(name);
  }

  @Test
  void localClusterUsesLeaderHints() {
    Profile local = resolve("here");
    assertEquals(List.of("h:1", "h:2"), local.servers());
    assertTrue(local.hints().isPresent());
  }

  @Test
  void explicitAddressesBypassLeaderHints() {
    Profile profile = resolve("h:2");
    assertEquals(List.of("h:2"), profile.servers());
    assertEquals(Optional.of("alice"), profile.identity());
    assertEquals(Optional.empty(), profile.hints());
  }

  @Test
  void parsesMetadataCacheSize() throws IOException {
    Path file = directory.resolve("config.yaml");
    String yaml = "clusters: {far: {servers: [\"h:3\"], metadataCacheSize: 8MiB}}";
    Files.writeString(file, yaml);
    assertEquals(8L << 20, load(file).metadata().cacheBytes());
    assertEquals(0, resolve("here").metadata().cacheBytes());

    Files.writeString(file, yaml.replace("8", "-1"));
    ConfigurationException failure = assertThrows(ConfigurationException.class, () -> load(file));
    assertTrue(String.valueOf(failure.getMessage()).contains("metadataCacheSize"));
  }

  @Test
  void parsesBlockCacheSize() throws IOException {
    Path file = directory.resolve("config.yaml");
    Files.writeString(file, "clusters: {far: {servers: [\"h:3\"], blockCacheSize: 4096MiB}}");
    assertEquals(4L << 30, load(file).blockCacheBytes());
    assertEquals(0, resolve("here").blockCacheBytes());
  }

  @Test
  void parsesMetadataMaxStaleness() throws IOException {
    Path file = directory.resolve("config.yaml");
    String yaml =
        "clusters: {far: {servers: [\"h:3\"], metadataCacheSize: 8MiB,"
            + " metadataMaxStaleness: 5s}}";
    Files.writeString(file, yaml);
    assertEquals(Duration.ofSeconds(5), load(file).metadata().staleness());
    for (String invalid : List.of(yaml.replace(": 5", ": 21"), yaml.replace(": 8", ": 0"))) {
      Files.writeString(file, invalid);
      ConfigurationException failure = assertThrows(ConfigurationException.class, () -> load(file));
      assertTrue(String.valueOf(failure.getMessage()).contains("metadataMaxStaleness"));
    }
  }

  @Test
  void parsesContentCacheSettings() throws Exception {
    Path file = directory.resolve("config.yaml");
    String yaml = "clusters: {far: {servers: [\"h:3\"], contentCacheSize: 100MiB}}";
    Files.writeString(file, yaml);
    Path dir = directory.resolve(".cache/skerry/content");
    assertEquals(Optional.of(new ContentCache(dir, 100 << 20)), load(file).content());
    Files.writeString(file, yaml.replace("100MiB", "64MiB, contentCacheDir: here"));
    dir = directory.resolve("here");
    assertEquals(Optional.of(new ContentCache(dir, 64 << 20)), load(file).content());
    Files.writeString(file, yaml.replace("100", "63"));
    ConfigurationException failure = assertThrows(ConfigurationException.class, () -> load(file));
    assertTrue(String.valueOf(failure.getMessage()).contains("contentCacheSize"));
  }

  private Profile load(Path file) {
    Map<String, String> variables = Map.of("SKERRY_CONFIG", file.toString());
    return new Profiles(new ProcessEnvironment(variables, directory, directory)).resolve("far");
  }

  @Test
  void rejectsUnknownCluster() {
    ConfigurationException failure =
        assertThrows(ConfigurationException.class, () -> resolve("there"));
    assertTrue(String.valueOf(failure.getMessage()).contains("unknown cluster \"there\""));
  }
}
