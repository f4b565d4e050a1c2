package io.skerry.testkit.support;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import java.io.IOException;
import java.io.InputStream;
import java.util.Random;

/// Generates reproducible test data from a seed, and reads and writes whole files.
public final class Contents {
  private Contents() {}

  public static byte[] of(long seed, int length) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  /// Returns reproducible data that compresses well.
  public static byte[] compressible(long seed, int length) {
    byte[] bytes = of(seed, length);
    for (int i = 0; i < length; i++) {
      bytes[i] &= 7;
    }
    return bytes;
  }

  public static void write(FileSystem files, String path, byte[] content) throws IOException {
    try (FileWriter writer = files.create(path, CreateOptions.defaults())) {
      writer.write(content);
    }
  }

  /// Writes a file and waits for all replicas. A normal write does not wait for a briefly stalled
  /// node.
  public static void writeToAll(FileSystem files, String path, byte[] content) throws IOException {
    try (FileWriter writer = files.create(path, CreateOptions.defaults().waitingForAllReplicas())) {
      writer.write(content);
    }
  }

  public static void overwrite(FileSystem files, String path, byte[] content) throws IOException {
    try (FileWriter writer = files.create(path, CreateOptions.defaults().overwriting())) {
      writer.write(content);
    }
  }

  public static byte[] read(FileSystem files, String path) throws IOException {
    try (FileReader reader = files.open(path);
        InputStream in = reader.stream()) {
      return in.readAllBytes();
    }
  }
}
