package io.skerry.testkit.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.provision.local.LocalLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The layout of a release's `data.zip`, and the content that [SampleGenerator] writes and
/// [ReleasedDataTest] expects. Samples of earlier releases exist, so these may only be extended.
record Sample(Path root) {
  /// Where every sample is generated. Its files contain this path.
  static final String ORIGIN = "/tmp/skerry-sample";

  /// The longest retention of the trash and of backups.
  static final int RETENTION_DAYS = 3_650;

  /// Files that were not changed after the backups. Each has the [#content] of its path and size.
  static final Map<String, Integer> FILES =
      Map.of(
          "/demo/inline", 100,
          "/demo/replicated", 200_000,
          "/demo/dir/\u00e4 \u6587", 70_000,
          "/coded/large", (1 << 20) + 4_711,
          "/mirrored/file", 150_000);

  static final String TIERED = "/tiered/cold";
  static final int TIERED_BYTES = 300_000;

  /// Repeats its label, so that it compresses well, with a different number in each line.
  static byte[] content(String label, int size) {
    byte[] bytes = new byte[size];
    byte[] text = label.getBytes(UTF_8);
    for (int i = 0; i < size; i++) {
      bytes[i] = i % 1_000 == 999 ? (byte) (i / 1_000) : text[i % 1_000 % text.length];
    }
    return bytes;
  }

  /// Cluster `a` has three storage nodes, of which `s1` has crashed. Cluster `b` has a replica of
  /// `/mirrored` on its only storage node, which has crashed.
  LocalLayout cluster(String name) {
    return new LocalLayout(root.resolve(name));
  }

  /// The home directory of alice, with her client configuration and a sync job.
  Path home() {
    return root.resolve("home");
  }

  ProcessEnvironment user() {
    return new ProcessEnvironment(Map.of(), home(), home());
  }

  /// Holds the ID and the secret of alice's S3 key, on a line each.
  Path s3Key() {
    return root.resolve("s3-key");
  }

  Path folder() {
    return root.resolve("folder");
  }

  Path replica() {
    return root.resolve("replica");
  }

  static byte[] replicaKey() {
    return content("not a secret", 32);
  }

  Path store() {
    return root.resolve("store");
  }

  Path backup() {
    return root.resolve("metadata-backup");
  }

  Path links() {
    return root.resolve("links");
  }

  /// Holds the time at which the sample was begun.
  Path created() {
    return root.resolve("created");
  }

  /// Returns a directory and everything below it, parents first.
  static List<Path> entries(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.sorted().toList();
    }
  }
}
