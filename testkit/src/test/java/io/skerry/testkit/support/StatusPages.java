package io.skerry.testkit.support;

import io.skerry.testkit.cluster.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/// Reads the metrics that servers expose over HTTP.
public final class StatusPages {
  private StatusPages() {}

  /// Returns the value of the first sample that starts with `prefix`, or 0 if there is none or the
  /// node does not respond.
  public static double metric(LocalCluster cluster, String node, String prefix) {
    try {
      return text(cluster, node)
          .lines()
          .filter(line -> line.startsWith(prefix))
          .map(line -> Double.parseDouble(line.substring(line.indexOf(' ') + 1)))
          .findFirst()
          .orElse(0.0);
    } catch (IOException e) {
      return 0;
    }
  }

  /// Returns the sum of a metric's series that have all these labels, each given as `name=value`.
  public static double sum(LocalCluster cluster, String node, String name, String... labels)
      throws IOException {
    return text(cluster, node)
        .lines()
        .filter(line -> line.split("[{ ]", 2)[0].equals(name))
        .filter(
            line -> Stream.of(labels).allMatch(it -> line.contains(it.replace("=", "=\"") + '"')))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  /// Returns the HTTP status code of a page.
  public static int status(LocalCluster cluster, String node, String path) throws IOException {
    URI uri = URI.create("http://" + cluster.statusAddress(node) + path);
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    try {
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }

  /// Returns all metrics in the Prometheus text format.
  public static String text(LocalCluster cluster, String node) throws IOException {
    try (InputStream in =
        URI.create("http://" + cluster.statusAddress(node) + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
