import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;

/// The load generator of compare.py. It runs for all rounds, so that its code stays compiled.
///
/// Each input line has the tab-separated fields `OPERATION ROOT DIRECTORY THREADS FILES BYTES
/// SECONDS`. `ROOT` is a mount point, a Hadoop URI or, for `stat`, an HTTP URL. The response is the
/// number of completed operations. Any failure ends the process.
@SuppressWarnings("DefaultPackage") // launched from source
public final class FsBench {
  private static final int PAGE_BYTES = 4096;
  private static final byte[] RANDOM = new byte[1 << 20];
  private static final ExecutorService THREADS = Executors.newCachedThreadPool();
  private static final Map<String, FileSystem> CLIENTS = new HashMap<>();

  private final String directory;
  private final int threads;
  private final long bytes;
  private final Access access;

  private interface PathFunction<T> {
    T apply(String path) throws IOException;
  }

  private interface Operation {
    void run(int number) throws IOException;
  }

  private record Access(
      PathFunction<?> mkdirs,
      PathFunction<OutputStream> create,
      PathFunction<InputStream> open,
      PathFunction<Long> size,
      PathFunction<?> delete) {}

  private FsBench(Access access, String directory, int threads, long bytes) {
    this.access = access;
    this.directory = directory;
    this.threads = threads;
    this.bytes = bytes;
  }

  public static void main(String[] arguments) {
    new Random(1).nextBytes(RANDOM);
    try (var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        String[] fields = line.split("\t", -1);
        Access access = access(fields[1], fields[0].equals("read") || fields[0].equals("stat"));
        var bench =
            new FsBench(
                access,
                fields[1] + "/" + fields[2],
                Integer.parseInt(fields[3]),
                Long.parseLong(fields[5]));
        System.out.println(
            bench.run(fields[0], Integer.parseInt(fields[4]), Integer.parseInt(fields[6])));
      }
    } catch (Throwable e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    System.exit(0);
  }

  /// @param reader whether to use a second Hadoop client, which caches no metadata
  private static Access access(String root, boolean reader) throws IOException {
    if (root.startsWith("/") || root.startsWith("http:")) {
      return new Access(
          path -> Files.createDirectories(Path.of(path)),
          path -> Files.newOutputStream(Path.of(path)),
          path -> Files.newInputStream(Path.of(path)),
          path -> root.startsWith("/") ? Files.size(Path.of(path)) : contentLength(path),
          path -> Files.deleteIfExists(Path.of(path)));
    }
    if (!CLIENTS.containsKey(root + reader)) {
      Configuration configuration = new Configuration();
      if (reader) {
        configuration.set("fs.skerry.metadata.cache", "0");
      }
      CLIENTS.put(root + reader, FileSystem.newInstance(URI.create(root), configuration));
    }
    FileSystem client = CLIENTS.get(root + reader);
    return new Access(
        path -> client.mkdirs(hadoopPath(path)),
        path -> client.create(hadoopPath(path)),
        path -> client.open(hadoopPath(path)),
        path -> client.getFileStatus(hadoopPath(path)).getLen(),
        path -> client.delete(hadoopPath(path), false));
  }

  private static org.apache.hadoop.fs.Path hadoopPath(String path) {
    return new org.apache.hadoop.fs.Path(path);
  }

  private static long contentLength(String url) throws IOException {
    var connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
    connection.setRequestMethod("HEAD");
    connection.getInputStream().close();
    return connection.getContentLengthLong();
  }

  private int run(String operation, int files, int seconds) throws Exception {
    return switch (operation) {
      case "mkdirs" -> repeat(threads, seconds, number -> access.mkdirs.apply(parent(number)));
      case "write" -> repeat(files, seconds, this::write);
      case "read" -> repeat(files, seconds, this::read);
      case "stat" -> repeat(Integer.MAX_VALUE, seconds, number -> stat(number % files));
      case "delete" -> repeat(files, seconds, number -> access.delete.apply(path(number)));
      default -> throw new IllegalArgumentException("unknown operation " + operation);
    };
  }

  /// Runs the operation for 0, 1, 2 and so on until either limit is reached, and returns the count.
  private int repeat(int limit, int seconds, Operation operation) throws Exception {
    long deadline = System.nanoTime() + seconds * 1_000_000_000L;
    AtomicInteger next = new AtomicInteger();
    Callable<Void> loop =
        () -> {
          int number;
          while (System.nanoTime() < deadline && (number = next.getAndIncrement()) < limit) {
            operation.run(number);
          }
          return null;
        };
    for (Future<Void> result : THREADS.invokeAll(Collections.nCopies(threads, loop))) {
      result.get();
    }
    return Math.min(limit, next.get());
  }

  private String parent(int number) {
    return directory + "/d" + number % threads;
  }

  private String path(int number) {
    return parent(number) + "/f" + number;
  }

  /// Returns the value at the start of a page, which identifies its file and offset.
  private static long stamp(int number, long offset) {
    return ((number + 1L) << 40) + offset;
  }

  private void write(int number) throws IOException {
    ByteBuffer buffer =
        ByteBuffer.wrap(Arrays.copyOf(RANDOM, (int) Math.min(bytes, RANDOM.length)));
    try (OutputStream out = access.create.apply(path(number))) {
      for (long offset = 0; offset < bytes; offset += buffer.capacity()) {
        for (int page = 0; page < buffer.capacity(); page += PAGE_BYTES) {
          buffer.putLong(page, stamp(number, offset + page));
        }
        out.write(buffer.array());
      }
    }
  }

  private void read(int number) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(bytes, RANDOM.length));
    try (InputStream in = access.open.apply(path(number))) {
      for (long offset = 0; offset < bytes; offset += buffer.capacity()) {
        verify(in.readNBytes(buffer.array(), 0, buffer.capacity()) == buffer.capacity(), number);
        for (int page = 0; page < buffer.capacity(); page += PAGE_BYTES) {
          verify(buffer.getLong(page) == stamp(number, offset + page), number);
        }
      }
    }
  }

  private void stat(int number) throws IOException {
    verify(access.size.apply(path(number)) == bytes, number);
  }

  private void verify(boolean correct, int number) throws IOException {
    if (!correct) {
      throw new IOException(path(number) + " differs from what was written");
    }
  }
}
