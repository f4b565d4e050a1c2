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

/// Writes and verifies a file larger than the heap, using synchronous and asynchronous channels
/// with default settings.
///
/// Usage: `SmallHeap URI` or `SmallHeap IDENTITY SERVERS FILE`. The system property `mebibytes`
/// sets the file size.
final class SmallHeap {
  private static final int BUFFER_BYTES = 1 << 20;
  private static final int IN_FLIGHT = 4;
  static final long BYTES = Long.getLong("mebibytes", 96) * BUFFER_BYTES;

  private SmallHeap() {}

  private record PendingRead(long offset, ByteBuffer buffer, Future<Integer> future) {}

  public static void main(String[] arguments) throws Exception {
    if (arguments.length == 1) {
      roundTrip(Path.of(URI.create(arguments[0])));
      return;
    }
    ClientConfig config =
        ClientConfig.ofIdentity(Path.of(arguments[0]), List.of(arguments[1].split(",")));
    if (config.memoryBytes() > Runtime.getRuntime().maxMemory() / 2) {
      throw new IllegalStateException("the default memory budget exceeds half of the heap");
    }
    try (FileSystem fileSystem =
        FileSystems.newFileSystem(URI.create("skerry://small/"), Map.of("client", config))) {
      roundTrip(fileSystem.getPath(arguments[2]));
    }
  }

  private static void roundTrip(Path file) throws Exception {
    write(file);
    read(file);
    writeAsynchronously(file);
    readAsynchronously(file);
  }

  private static ByteBuffer content(long seed) {
    byte[] bytes = new byte[BUFFER_BYTES];
    new SplittableRandom(seed).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private static void verify(ByteBuffer read, long seed) {
    if (!read.flip().equals(content(seed))) {
      throw new IllegalStateException("data mismatch in the buffer with seed " + seed);
    }
  }

  private static void write(Path file) throws Exception {
    try (FileChannel channel = FileChannel.open(file, CREATE, WRITE)) {
      for (long offset = 0; offset < BYTES; offset += BUFFER_BYTES) {
        channel.write(content(offset));
      }
    }
  }

  private static void read(Path file) throws Exception {
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    try (FileChannel channel = FileChannel.open(file)) {
      for (long offset = 0; offset < BYTES; offset += BUFFER_BYTES) {
        channel.read(buffer.clear());
        verify(buffer, offset);
      }
    }
  }

  private static void writeAsynchronously(Path file) throws Exception {
    Queue<Future<Integer>> writes = new ArrayDeque<>();
    try (var channel = AsynchronousFileChannel.open(file, WRITE, TRUNCATE_EXISTING)) {
      for (long offset = 0; offset < BYTES || !writes.isEmpty(); offset += BUFFER_BYTES) {
        if (offset < BYTES) {
          writes.add(channel.write(content(BYTES + offset), offset));
        }
        if (offset >= BYTES || writes.size() == IN_FLIGHT) {
          writes.remove().get();
        }
      }
    }
  }

  private static void readAsynchronously(Path file) throws Exception {
    Queue<PendingRead> reads = new ArrayDeque<>();
    try (var channel = AsynchronousFileChannel.open(file)) {
      for (long offset = 0; offset < BYTES || !reads.isEmpty(); offset += BUFFER_BYTES) {
        if (offset < BYTES) {
          ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
          reads.add(new PendingRead(offset, buffer, channel.read(buffer, offset)));
        }
        if (offset >= BYTES || reads.size() == IN_FLIGHT) {
          PendingRead first = reads.remove();
          first.future().get();
          verify(first.buffer(), BYTES + first.offset());
        }
      }
    }
  }
}
