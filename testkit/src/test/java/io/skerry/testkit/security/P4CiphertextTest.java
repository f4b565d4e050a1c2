package io.skerry.testkit.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.RawBlockRead;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P4: file data, file keys and capabilities never appear in plaintext on a server's disk or in its
/// log. As a control, the same search must find a file name.
@Tag("e2e")
class P4CiphertextTest {
  private static final String NAME = "a-name-that-is-looked-for-9c1f";
  private static final byte[] MARKER = Contents.of(4711, 64);
  private static final int PIECE = 1 << 20;
  private static final List<Integer> LENGTHS = List.of(1 << 10, 1 << 20, 100 << 20);

  @TempDir Path directory;

  @Test
  void serverDirectoriesContainNoPlaintext() throws Exception {
    List<String> name = List.of(NAME);
    try (LocalCluster cluster =
        LocalCluster.start(new ClusterSpec(1, 3, 1, "256m").withProcesses(), directory)) {
      try (Skerry alice = cluster.connect("alice")) {
        for (int length : LENGTHS) {
          write(alice.files(), "/demo/" + NAME + length, length);
          check(alice.files(), "/demo/" + NAME + length, length);
        }
      }
      List<String> secrets = new ArrayList<>(List.of(text(MARKER)));
      keyAndCapability(cluster).forEach(secret -> secrets.addAll(encodings(secret)));
      assertEquals(List.of(), filesWith(cluster, secrets), "while running");
      assertMetadataOnly(filesWith(cluster, name), "while running");
      cluster.servers().forEach(server -> cluster.stop(server.name()));
      assertEquals(List.of(), filesWith(cluster, secrets), "after stop");
      assertMetadataOnly(filesWith(cluster, name), "after stop");
    }
  }

  @Test
  void searchFindsMatchAcrossWindowBoundary() throws IOException {
    byte[] content = Contents.of(7, 3 * PIECE);
    System.arraycopy(MARKER, 0, content, PIECE - 20, MARKER.length);
    Path file = Files.write(directory.resolve("file"), content);

    assertTrue(contains(file, List.of("other", text(MARKER))));
  }

  /// Opens a file, reads one block, and returns the file key and the capability MAC.
  private static List<ByteString> keyAndCapability(LocalCluster cluster) throws IOException {
    RawBlockRead read = RawBlockRead.open(cluster.config("alice", "a"), cluster, NAME + PIECE);
    read.awaitServed();
    return List.of(read.opened().getKeys(0).getKey(), read.member().getMac());
  }

  /// Returns the raw secret and the encodings that a log might use: hex, Base64 and JSON-escaped
  /// protobuf text.
  private static List<String> encodings(ByteString secret) {
    byte[] bytes = secret.toByteArray();
    assertEquals(32, bytes.length);
    return List.of(
        text(bytes),
        HexFormat.of().formatHex(bytes),
        Base64.getEncoder().withoutPadding().encodeToString(bytes),
        TextFormat.escapeBytes(bytes).replace("\\", "\\\\").replace("\"", "\\\""));
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /// Returns the repeating unit of a test file, which contains the marker.
  private static byte[] piece(int length) {
    byte[] piece = Contents.of(length, Math.min(length, PIECE));
    System.arraycopy(MARKER, 0, piece, piece.length / 2, MARKER.length);
    return piece;
  }

  private static void write(FileSystem files, String path, int length) throws IOException {
    byte[] piece = piece(length);
    try (FileWriter writer = files.create(path, CreateOptions.defaults())) {
      for (int offset = 0; offset < length; offset += piece.length) {
        writer.write(piece);
      }
    }
  }

  private static void check(FileSystem files, String path, int length) throws IOException {
    byte[] piece = piece(length);
    try (FileReader reader = files.open(path);
        InputStream in = reader.stream()) {
      for (int offset = 0; offset < length; offset += piece.length) {
        assertArrayEquals(piece, in.readNBytes(piece.length), path);
      }
      assertEquals(-1, in.read(), path);
    }
  }

  private static void assertMetadataOnly(List<Path> files, String when) {
    assertTrue(
        files.stream().anyMatch(file -> file.toString().contains("/nodes/m")),
        "file name not found in the metadata " + when);
    assertEquals(
        List.of(),
        files.stream().filter(file -> file.toString().contains("/nodes/s")).toList(),
        "file name found on a storage node " + when);
  }

  private static List<Path> filesWith(LocalCluster cluster, List<String> patterns)
      throws IOException {
    List<Path> found = new ArrayList<>();
    for (ClusterNode server : cluster.servers()) {
      assertTrue(server.log().startsWith(server.directory()) && Files.size(server.log()) > 0);
      try (Stream<Path> files = Files.walk(server.directory())) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (contains(file, patterns)) {
            found.add(file);
          }
        }
      }
    }
    return found;
  }

  /// Returns whether the file contains any of the patterns. Reads overlapping windows so that no
  /// match is split.
  private static boolean contains(Path file, List<String> patterns) throws IOException {
    int longest = patterns.stream().mapToInt(String::length).max().orElseThrow();
    byte[] window = new byte[PIECE + longest];
    int overlap = 0;
    try (InputStream in = Files.newInputStream(file)) {
      for (int n = in.readNBytes(window, overlap, PIECE);
          n > 0;
          n = in.readNBytes(window, overlap, PIECE)) {
        int length = overlap + n;
        String piece = new String(window, 0, length, StandardCharsets.ISO_8859_1);
        if (patterns.stream().anyMatch(piece::contains)) {
          return true;
        }
        overlap = Math.min(length, longest);
        byte[] end = Arrays.copyOfRange(window, length - overlap, length);
        System.arraycopy(end, 0, window, 0, overlap);
      }
    } catch (NoSuchFileException e) {
      return false; // deleted concurrently by a running server
    }
    return false;
  }
}
