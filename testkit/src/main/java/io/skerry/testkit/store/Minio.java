package io.skerry.testkit.store;

import static org.awaitility.Awaitility.await;

import io.skerry.testkit.cluster.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/// A MinIO server on loopback with one bucket. A test that uses it needs
/// `@Requires(Requires.Feature.MINIO)`.
public final class Minio implements AutoCloseable {
  public static final String BUCKET = "skerry";
  public static final String ACCESS_KEY = "test-access-key";
  public static final String SECRET_KEY = "test-secret-key";

  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

  private final FreePorts ports = new FreePorts(1);
  private final int port = ports.next();
  private final Process server;

  /// Starts the server and waits until it has the bucket.
  ///
  /// @param directory receives its data and log
  public Minio(Path directory) throws IOException {
    Path data = Files.createDirectories(directory.resolve("data"));
    ProcessBuilder command =
        new ProcessBuilder("minio", "server", "--address", "127.0.0.1:" + port, data.toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("minio.log").toFile());
    command
        .environment()
        .putAll(
            Map.of(
                "HOME",
                directory.toString(),
                "MINIO_ROOT_USER",
                ACCESS_KEY,
                "MINIO_ROOT_PASSWORD",
                SECRET_KEY,
                "MINIO_BROWSER",
                "off",
                "MINIO_UPDATE",
                "off"));
    server = command.start();
    try (S3Client client = client()) {
      await("MinIO; see " + directory.resolve("minio.log"))
          .atMost(START_TIMEOUT)
          .ignoreExceptions()
          .until(() ->
              !client.listBuckets().buckets().isEmpty()
                  || client.createBucket(it -> it.bucket(BUCKET)) != null);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private S3Client client() {
    return S3Client.builder()
        .httpClientBuilder(UrlConnectionHttpClient.builder())
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create(ACCESS_KEY, SECRET_KEY)))
        .region(Region.US_EAST_1)
        .endpointOverride(URI.create(endpoint()))
        .forcePathStyle(true)
        .build();
  }

  public int port() {
    return port;
  }

  public String endpoint() {
    return "http://127.0.0.1:" + port;
  }

  /// Returns the text of a credentials file with one profile.
  public static String credentials(String profile) {
    return "[%s]\naws_access_key_id = %s\naws_secret_access_key = %s\n"
        .formatted(profile, ACCESS_KEY, SECRET_KEY);
  }

  @Override
  public void close() {
    server.destroyForcibly().onExit().join();
    ports.close();
  }
}
