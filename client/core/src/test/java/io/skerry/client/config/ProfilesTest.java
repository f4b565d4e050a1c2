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
  void describeALocalCluster() throws IOException {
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
  }

  private Profile named(String wanted) {
    return new Profiles(new ProcessEnvironment(Map.of(), directory, directory)).resolve(wanted);
  }

  @Test
  void theLocalClusterIsRemembered() {
    Profile local = named("here");
    assertEquals(List.of("h:1", "h:2"), local.servers());
    assertTrue(local.hints().isPresent());
  }

  @Test
  void whoNamesServersOfTheLocalClusterAsksTheseWhateverIsRememberedOfOthers() {
    Profile one = named("h:2");
    assertEquals(List.of("h:2"), one.servers());
    assertEquals(Optional.of("alice"), one.identity());
    assertEquals(Optional.empty(), one.hints());
  }

  @Test
  void aProfileSaysHowMuchMemoryAnswersMayTake() throws IOException {
    Path file = directory.resolve("config.yaml");
    String keeping = "clusters: {far: {servers: [\"h:3\"], metadataCacheSize: 8MiB}}";
    Files.writeString(file, keeping);
    assertEquals(8L << 20, configured(file).metadata().cacheBytes());
    assertEquals(0, named("here").metadata().cacheBytes());

    Files.writeString(file, keeping.replace("8", "-1"));
    ConfigurationException refused =
        assertThrows(ConfigurationException.class, () -> configured(file));
    assertTrue(String.valueOf(refused.getMessage()).contains("metadataCacheSize"));
  }

  @Test
  void aProfileSaysHowMuchMemoryBlocksMayTake() throws IOException {
    Path file = directory.resolve("config.yaml");
    Files.writeString(file, "clusters: {far: {servers: [\"h:3\"], blockCacheSize: 4096MiB}}");
    assertEquals(4L << 30, configured(file).blockCacheBytes());
    assertEquals(0, named("here").blockCacheBytes());
  }

  @Test
  void aProfileSaysHowOldAnswersMayBe() throws IOException {
    Path file = directory.resolve("config.yaml");
    String old =
        "clusters: {far: {servers: [\"h:3\"], metadataCacheSize: 8MiB,"
            + " metadataMaxStaleness: 5s}}";
    Files.writeString(file, old);
    assertEquals(Duration.ofSeconds(5), configured(file).metadata().staleness());
    for (String wrong : List.of(old.replace(": 5", ": 21"), old.replace(": 8", ": 0"))) {
      Files.writeString(file, wrong);
      ConfigurationException refused =
          assertThrows(ConfigurationException.class, () -> configured(file));
      assertTrue(String.valueOf(refused.getMessage()).contains("metadataMaxStaleness"));
    }
  }

  @Test
  void contentsAreKeptWhereTheFileSays() throws Exception {
    Path file = directory.resolve("config.yaml");
    String usual = "clusters: {far: {servers: [\"h:3\"], contentCacheSize: 100MiB}}";
    Files.writeString(file, usual);
    Path dir = directory.resolve(".cache/skerry/content");
    assertEquals(Optional.of(new ContentCache(dir, 100 << 20)), configured(file).content());
    Files.writeString(file, usual.replace("100MiB", "64MiB, contentCacheDir: here"));
    dir = directory.resolve("here");
    assertEquals(Optional.of(new ContentCache(dir, 64 << 20)), configured(file).content());
    Files.writeString(file, usual.replace("100", "63"));
    ConfigurationException refused =
        assertThrows(ConfigurationException.class, () -> configured(file));
    assertTrue(String.valueOf(refused.getMessage()).contains("contentCacheSize"));
  }

  private Profile configured(Path file) {
    Map<String, String> variables = Map.of("SKERRY_CONFIG", file.toString());
    return new Profiles(new ProcessEnvironment(variables, directory, directory)).resolve("far");
  }

  @Test
  void whatIsNoClusterIsRefused() {
    ConfigurationException refused =
        assertThrows(ConfigurationException.class, () -> named("there"));
    assertTrue(String.valueOf(refused.getMessage()).contains("no cluster \"there\""));
  }
}
