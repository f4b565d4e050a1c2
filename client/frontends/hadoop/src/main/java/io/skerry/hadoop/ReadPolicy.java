package io.skerry.hadoop;

import static org.apache.hadoop.fs.Options.OpenFileOptions.FS_OPTION_OPENFILE_READ_POLICY;

import java.util.Locale;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;

/// The expected access pattern of a stream, which controls read-ahead.
enum ReadPolicy {
  /// Always reads ahead.
  SEQUENTIAL,
  /// Never reads ahead; fetches only the requested blocks.
  RANDOM,
  /// Reads ahead at the start of the file and when a read continues where the previous one ended.
  ADAPTIVE;

  /// Returns the first recognized policy in the `openFile` options, or ADAPTIVE.
  static ReadPolicy of(Configuration options) {
    for (String name : options.getTrimmedStrings(FS_OPTION_OPENFILE_READ_POLICY)) {
      Optional<ReadPolicy> policy = fromName(name.toLowerCase(Locale.ROOT));
      if (policy.isPresent()) {
        return policy.get();
      }
    }
    return ADAPTIVE;
  }

  private static Optional<ReadPolicy> fromName(String name) {
    return switch (name) {
      case "sequential", "whole-file", "avro", "csv", "json" -> Optional.of(SEQUENTIAL);
      case "random", "vector", "columnar", "parquet", "orc", "hbase" -> Optional.of(RANDOM);
      case "adaptive", "default" -> Optional.of(ADAPTIVE);
      default -> Optional.empty();
    };
  }
}
