package io.skerry.testkit.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.Skerry;
import io.skerry.client.admin.NewS3Key;
import io.skerry.s3.auth.Hashes;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/// Two gateways on the shared cluster, alice's key, and a new bucket for each test.
@ExtendWith(SharedCluster.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
abstract class GatewayFixture {
  static final int MIN_PART_BYTES = 5 << 20;

  final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  LocalCluster cluster;
  TestGateway gateway;
  TestGateway secureGateway;
  NewS3Key key;

  /// Uses [#gateway], and therefore signs its bodies.
  S3Client s3;

  /// Uses [#secureGateway], and therefore sends unsigned bodies with trailers.
  S3Client secure;

  Skerry alice;
  String bucket;

  @BeforeAll
  void startGateways(LocalCluster shared) throws IOException {
    cluster = shared;
    gateway = TestGateway.http(cluster);
    secureGateway = TestGateway.https(cluster);
    key = gateway.newKey("alice");
    s3 = gateway.client(key);
    secure = secureGateway.client(key);
    alice = cluster.connect("alice");
  }

  @BeforeEach
  void createBucket() {
    bucket = TestGateway.newBucket(s3);
  }

  @AfterAll
  void stopGateways() {
    http.shutdownNow();
    alice.close();
    secureGateway.close();
    gateway.close();
  }

  String path(String name) {
    return "/s3/" + bucket + "/" + name;
  }

  PutObjectResponse put(String name, String text) {
    return s3.putObject(it -> it.bucket(bucket).key(name), RequestBody.fromString(text));
  }

  byte[] get(String name) {
    return secure.getObjectAsBytes(it -> it.bucket(bucket).key(name)).asByteArray();
  }

  String text(String name) {
    return new String(get(name), UTF_8);
  }

  List<String> keys() {
    return secure.listObjectsV2Paginator(it -> it.bucket(bucket)).contents().stream()
        .map(S3Object::key)
        .toList();
  }

  HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return http.send(request.timeout(Duration.ofMinutes(1)).build(), BodyHandlers.ofString());
  }

  static String md5(byte[] bytes) {
    return '"' + HexFormat.of().formatHex(Hashes.digest("MD5").digest(bytes)) + '"';
  }

  /// Runs calls at once. Returns the result of each, or its S3 error code.
  static List<String> race(List<Callable<String>> calls) throws Exception {
    List<String> outcomes = new ArrayList<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<String> call : threads.invokeAll(calls)) {
        boolean refused =
            call.state() == Future.State.FAILED && call.exceptionNow() instanceof S3Exception;
        outcomes.add(
            refused
                ? ((S3Exception) call.exceptionNow()).awsErrorDetails().errorCode()
                : call.get());
      }
    }
    return outcomes;
  }
}
