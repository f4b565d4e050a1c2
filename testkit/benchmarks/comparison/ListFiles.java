import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/// Times Hadoop's recursive `listFiles`, which jobs use to plan their input splits.
///
/// Arguments: `URI DIRECTORIES FILES_PER_DIRECTORY ROUNDS`. Creates a tree of 20 KiB files if it
/// does not exist, and leaves it for later runs.
@SuppressWarnings("DefaultPackage") // launched from source
final class ListFiles {
  private ListFiles() {}

  public static void main(String[] args) throws IOException {
    int directories = Integer.parseInt(args[1]);
    int count = directories * Integer.parseInt(args[2]);
    Path top = new Path(args[0] + "/listed-" + args[1] + "x" + args[2]);
    try (FileSystem files = FileSystem.get(URI.create(args[0]), new Configuration())) {
      if (!files.exists(top)) {
        IntStream.range(0, count)
            .parallel()
            .forEach(i -> write(files, new Path(top, i % directories + "/" + i)));
      }
      long[] millis = new long[Integer.parseInt(args[3])];
      for (int round = 0; round < millis.length; round++) {
        millis[round] = list(files, top, count);
      }
      long first = millis[0];
      Arrays.sort(millis);
      System.out.printf("%s: first %d ms, median %d ms%n", top, first, millis[millis.length / 2]);
    }
  }

  private static void write(FileSystem files, Path path) {
    try (OutputStream out = files.create(path)) {
      out.write(new byte[20 << 10]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long list(FileSystem files, Path top, int count) throws IOException {
    long start = System.nanoTime();
    int located = 0;
    for (var listed = files.listFiles(top, true); listed.hasNext(); ) {
      located += Math.min(1, listed.next().getBlockLocations()[0].getHosts().length);
    }
    if (located != count) {
      throw new IOException(located + " files with hosts instead of " + count + "; delete " + top);
    }
    return (System.nanoTime() - start) / 1_000_000;
  }
}
