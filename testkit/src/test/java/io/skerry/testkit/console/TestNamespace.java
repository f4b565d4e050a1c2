package io.skerry.testkit.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.CreateOptions;
import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// A namespace of alice with a trash and file versions. Paths are relative to its root.
record TestNamespace(String name, FileSystem files) {
  static final List<String> HOSTILE_NAMES =
      List.of(
          "<img src=x onerror=alert(1)>",
          "q\"uo'te;.txt",
          "a\r\nSet-Cookie: x=1",
          "a\\r\\nSet-Cookie: x=1",
          "100%",
          "%2e%2e%2fa",
          "a#b?c&path=d",
          "a+b",
          "a b",
          "a b ",
          "a  b",
          "..\\..\\a",
          "...",
          "photo" + Character.toString(0x202E) + "gpj.exe",
          "esc\33[2J",
          "__proto__",
          "é".repeat(127) + "x");

  static TestNamespace create(LocalCluster cluster, String name, TestConsole alice)
      throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().createNamespace(TestNamespaces.plain(name).withOwner("alice"));
      admin
          .cluster()
          .updateNamespace(
              name,
              NamespaceSettings.of(NamespaceSetting.TRASH, Duration.ofDays(7))
                  .with(NamespaceSetting.VERSIONS, 10));
    }
    return new TestNamespace(name, alice.skerry().files());
  }

  String path(String relative) {
    return "/" + name + "/" + relative;
  }

  /// Writes a file, creating its directory, and returns its absolute path.
  String write(String relative, String text) throws IOException {
    String path = path(relative);
    files.createDirectories(path.substring(0, path.lastIndexOf('/')), 0755);
    try (FileWriter writer = files.create(path, CreateOptions.defaults().overwriting())) {
      byte[] data = text.getBytes(UTF_8);
      writer.write(data, 0, data.length);
    }
    return path;
  }

  String read(String relative) throws IOException {
    try (FileReader reader = files.open(path(relative))) {
      return new String(reader.stream().readAllBytes(), UTF_8);
    }
  }

  /// Creates a directory of files that contain their own names, and returns its absolute path.
  String fill(String relative, List<String> names) throws IOException {
    String directory = files.createDirectory(path(relative), 0755).path();
    List<CreateOutcome> outcomes =
        files.createAll(
            names.stream()
                .map(it ->
                    NewEntry.file(
                        directory + "/" + it, UTF_8.encode(it), EntryAttributes.ofMode(0644)))
                .toList());
    assertEquals(
        List.of(), outcomes.stream().filter(CreateOutcome.Failed.class::isInstance).toList());
    return directory;
  }
}
