package io.skerry.testkit.contract;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.skerry.client.config.ClientConfig;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Future;

/// Writes a file that is larger than its heap and reads it back, by both kinds of channels and with
/// default settings: `SmallHeap URI`, or `SmallHeap IDENTITY SERVERS FILE`. The system property
/// `mebibytes` says how large.
final class SmallHeap {
  private static final int PIECE = 1 << 20;
  private static final int IN_FLIGHT = 4;
  static final long BYTES = Long.getLong("mebibytes", 96) * PIECE;

  private SmallHeap() {}

  /// A piece that is being read.
  private record Reading(long at, ByteBuffer piece, Future<Integer> done) {}

  public static void main(String[] arguments) throws Exception {
    if (arguments.length == 1) {
      pass(Path.of(URI.create(arguments[0])));
      return;
    }
    ClientConfig config =
        ClientConfig.ofIdentity(Path.of(arguments[0]), List.of(arguments[1].split(",")));
    if (config.memoryBytes() > Runtime.getRuntime().maxMemory() / 2) {
      throw new IllegalStateException("slow servers would make it fill its heap");
    }
    try (FileSystem paths =
        FileSystems.newFileSystem(URI.create("skerry://small/"), Map.of("client", config))) {
      pass(paths.getPath(arguments[2]));
    }
  }

  private static void pass(Path file) throws Exception {
    write(file);
    read(file);
    writeAsynchronously(file);
    readAsynchronously(file);
  }

  private static ByteBuffer content(long seed) {
    byte[] bytes = new byte[PIECE];
    new SplittableRandom(seed).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private static void require(ByteBuffer read, long seed) {
    if (!read.flip().equals(content(seed))) {
      throw new IllegalStateException("piece " + seed + " is not what was written");
    }
  }

  private static void write(Path file) throws Exception {
    try (FileChannel channel = FileChannel.open(file, CREATE, WRITE)) {
      for (long at = 0; at < BYTES; at += PIECE) {
        channel.write(content(at));
      }
    }
  }

  private static void read(Path file) throws Exception {
    ByteBuffer piece = ByteBuffer.allocate(PIECE);
    try (FileChannel channel = FileChannel.open(file)) {
      for (long at = 0; at < BYTES; at += PIECE) {
        channel.read(piece.clear());
        require(piece, at);
      }
    }
  }

  private static void writeAsynchronously(Path file) throws Exception {
    Queue<Future<Integer>> writes = new ArrayDeque<>();
    try (var channel = AsynchronousFileChannel.open(file, WRITE, TRUNCATE_EXISTING)) {
      for (long at = 0; at < BYTES || !writes.isEmpty(); at += PIECE) {
        if (at < BYTES) {
          writes.add(channel.write(content(BYTES + at), at));
        }
        if (at >= BYTES || writes.size() == IN_FLIGHT) {
          writes.remove().get();
        }
      }
    }
  }

  private static void readAsynchronously(Path file) throws Exception {
    Queue<Reading> reads = new ArrayDeque<>();
    try (var channel = AsynchronousFileChannel.open(file)) {
      for (long at = 0; at < BYTES || !reads.isEmpty(); at += PIECE) {
        if (at < BYTES) {
          ByteBuffer piece = ByteBuffer.allocate(PIECE);
          reads.add(new Reading(at, piece, channel.read(piece, at)));
        }
        if (at >= BYTES || reads.size() == IN_FLIGHT) {
          Reading first = reads.remove();
          first.done().get();
          require(first.piece(), BYTES + first.at());
        }
      }
    }
  }
}
