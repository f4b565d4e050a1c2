package io.skerry.hadoop;

import io.skerry.example.WordCount;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/// A typical Hadoop application that refers to Skerry only by URI. Writes files, counts their words
/// and prints the result. Usage: `PlainClient DIR`.
final class PlainClient {
  private PlainClient() {}

  public static void main(String[] arguments) throws Exception {
    String dir = arguments[0];
    FileSystem files = FileSystem.get(URI.create(dir), new Configuration());
    files.delete(new Path(dir), true);
    for (int i = 0; i < 3; i++) {
      try (FSDataOutputStream out = files.create(new Path(dir, "in/" + i))) {
        out.write("to be or not to be\n".repeat(1_000).getBytes(StandardCharsets.UTF_8));
      }
    }
    WordCount.main(new String[] {dir + "/in", dir + "/out"});
    try (FSDataInputStream in = files.open(new Path(dir, "out/part-r-00000"))) {
      System.out.print(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    }
    System.out.println("success file: " + files.exists(new Path(dir, "out/_SUCCESS")));
    // Enumerate methods by reflection, as PySpark does.
    System.out.println(
        "bulk delete: "
            + Stream.of(files.getClass().getMethods()).anyMatch(PlainClient::isBulkDeleteOverride));
    System.out.println("native tls: " + nativeTls());
    files.delete(new Path(dir), true);
  }

  /// Returns whether the shaded Netty loaded its relocated native library.
  private static Object nativeTls() throws ReflectiveOperationException {
    return Class.forName("io.skerry.shaded.io.netty.handler.ssl.OpenSsl")
        .getMethod("isAvailable")
        .invoke(null);
  }

  private static boolean isBulkDeleteOverride(Method method) {
    return method.getName().equals("createBulkDelete")
        && method.getDeclaringClass() != FileSystem.class;
  }
}
