package io.skerry.testkit.s3;

import static io.skerry.testkit.s3.TestGateway.assertError;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.admin.NewS3Key;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.TokenScope;
import io.skerry.testkit.support.Contents;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.CORSRule;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;

/// P5: a request can do only what its key, its URL or its form allows.
@Tag("e2e")
final class P5S3AccessTest extends GatewayFixture {
  private URI presignPut(TestGateway target, String name) {
    try (S3Presigner presigner = target.presigner(key)) {
      return URI.create(
          presigner
              .presignPutObject(it ->
                  it.signatureDuration(Duration.ofMinutes(5))
                      .putObjectRequest(put -> put.bucket(bucket).key(name)))
              .url()
              .toString());
    }
  }

  private static void assertResponse(int status, String code, HttpResponse<String> response) {
    assertEquals(status, response.statusCode(), response.body());
    assertTrue(response.body().contains(code), response.body());
  }

  private String signV2(String text) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA1");
    mac.init(new SecretKeySpec(key.secretAccessKey().getBytes(UTF_8), "HmacSHA1"));
    return Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(UTF_8)));
  }

  @Test
  void aPresignedPutCannotBeTurnedIntoACopy() throws Exception {
    put("secret", "secret");
    long expires = Instant.now().getEpochSecond() + 300;
    String signature =
        URLEncoder.encode(signV2("PUT\n\n\n" + expires + "\n/" + bucket + "/v2"), UTF_8);
    URI v2 =
        gateway
            .endpoint()
            .resolve(
                "/%s/v2?AWSAccessKeyId=%s&Expires=%d&Signature=%s"
                    .formatted(bucket, key.accessKeyId(), expires, signature));
    for (URI url : List.of(presignPut(gateway, "v4"), v2)) {
      List<String> before = keys();
      assertResponse(
          403,
          "",
          send(
              HttpRequest.newBuilder(url)
                  .header("x-amz-copy-source", bucket + "/secret")
                  .PUT(BodyPublishers.noBody())));
      assertResponse(
          403,
          "",
          send(
              HttpRequest.newBuilder(URI.create(url + "&x-amz-copy-source=" + bucket + "/secret"))
                  .PUT(BodyPublishers.noBody())));
      assertResponse(403, "SignatureDoesNotMatch", send(HttpRequest.newBuilder(url)));
      assertEquals(before, keys());
      assertResponse(
          200,
          "",
          send(
              HttpRequest.newBuilder(url)
                  .expectContinue(true)
                  .PUT(BodyPublishers.ofString("mine"))));
    }
    assertEquals("minemine", text("v2") + text("v4"));
  }

  @Test
  void anErrorReachesAClientThatIsStillSending() throws Exception {
    URI url = gateway.endpoint().resolve("/" + bucket + "/k");
    try (Socket socket = new Socket(url.getHost(), url.getPort())) {
      String head =
          "PUT %s HTTP/1.1\r\nHost: a\r\nContent-Length: 20000000\r\n\r\n".formatted(url.getPath());
      socket.getOutputStream().write(head.getBytes(UTF_8));
      socket.getOutputStream().write(new byte[20_000_000]);
      assertEquals("HTTP/1.1 403", new String(socket.getInputStream().readNBytes(12), UTF_8));
    }
  }

  @Test
  void theHostNameCanSelectTheBucket() throws Exception {
    put("k", "hosted");
    int port = gateway.endpoint().getPort();
    var hosted =
        gateway
            .presignerBuilder(key)
            .endpointOverride(URI.create("http://localhost:" + port))
            .serviceConfiguration(S3Configuration.builder().build());
    try (S3Presigner presigner = hosted.build();
        Socket socket = new Socket(gateway.endpoint().getHost(), port)) {
      var url =
          presigner
              .presignGetObject(it ->
                  it.signatureDuration(Duration.ofMinutes(5))
                      .getObjectRequest(get -> get.bucket(bucket).key("k")))
              .url();
      String head =
          "GET /k?%s HTTP/1.0\r\nHost: %s.localhost:%d\r\n\r\n"
              .formatted(url.getQuery(), bucket, port);
      socket.getOutputStream().write(head.getBytes(UTF_8));
      String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
      assertTrue(response.endsWith("\r\nhosted"), response);
    }
  }

  @Test
  void aFormIsBoundByItsPolicy() throws Exception {
    assertResponse(403, "AccessDenied", post("other/${filename}", "12345"));
    assertResponse(400, "EntityTooLarge", post("in/${filename}", "123456"));
    assertEquals(List.of(), keys());
    assertResponse(204, "", post("in/${filename}", "12345"));
    assertEquals("12345", text("in/a.txt"));
  }

  private HttpResponse<String> post(String name, String content) throws Exception {
    String json =
        "{'expiration':'%s','conditions':[{'bucket':'%s'},['starts-with','$key','in/'],%s]}"
            .formatted(Instant.now().plusSeconds(300), bucket, "['content-length-range',1,5]");
    String policy = Base64.getEncoder().encodeToString(json.replace('\'', '"').getBytes(UTF_8));
    String field = "--b\r\nContent-Disposition: form-data; name=\"%s\"%s\r\n\r\n%s\r\n";
    StringBuilder body = new StringBuilder();
    Map.of(
            "key",
            name,
            "AWSAccessKeyId",
            key.accessKeyId(),
            "policy",
            policy,
            "signature",
            signV2(policy))
        .forEach((k, v) -> body.append(field.formatted(k, "", v)));
    body.append(field.formatted("file", "; filename=\"C:\\docs\\a.txt\"", content)).append("--b--");
    return send(
        HttpRequest.newBuilder(gateway.endpoint().resolve("/" + bucket))
            .header("Content-Type", "multipart/form-data; boundary=b")
            .POST(BodyPublishers.ofString(body.toString())));
  }

  @Test
  void corsRulesAllowScriptsToReadResponsesButGrantNoAccess() throws Exception {
    put("k", "secret");
    URI url = gateway.endpoint().resolve("/" + bucket + "/k");
    var preflight =
        HttpRequest.newBuilder(url)
            .method("OPTIONS", BodyPublishers.noBody())
            .header("Origin", "https://app.test")
            .header("Access-Control-Request-Method", "GET");
    assertResponse(403, "AccessForbidden", send(preflight));
    CORSRule rule =
        CORSRule.builder().allowedOrigins("https://*.test").allowedMethods("GET").build();
    secure.putBucketCors(it -> it.bucket(bucket).corsConfiguration(c -> c.corsRules(rule)));
    assertEquals(List.of(rule), s3.getBucketCors(it -> it.bucket(bucket)).corsRules());
    assertResponse(200, "", send(preflight));
    var anonymous = send(HttpRequest.newBuilder(url).header("Origin", "https://app.test"));
    assertResponse(403, "AccessDenied", anonymous);
    assertEquals(
        Optional.of("https://app.test"),
        anonymous.headers().firstValue("Access-Control-Allow-Origin"));
  }

  @Test
  void aKeyHasOnlyItsUsersPermissionsWithinItsScope() throws IOException {
    put("dir/k", "1");
    put("secret", "2");
    S3Client bob = gateway.client(gateway.newKey("bob"));
    String own = TestGateway.newBucket(bob);
    List<String> visible = bob.listBuckets().buckets().stream().map(Bucket::name).toList();
    assertTrue(visible.contains(own) && !visible.contains(bucket), visible::toString);
    assertError("BucketAlreadyExists", () -> bob.createBucket(it -> it.bucket(bucket)));
    assertError("AccessDenied", () -> bob.getObjectAsBytes(it -> it.bucket(bucket).key("secret")));
    assertError(
        "AccessDenied",
        () ->
            bob.copyObject(it ->
                it.sourceBucket(bucket)
                    .sourceKey("secret")
                    .destinationBucket(own)
                    .destinationKey("k")));
    assertError("AccessDenied", () -> bob.deleteBucket(it -> it.bucket(bucket)));

    S3Client scoped =
        gateway.client(
            gateway.newKey(
                "alice", new TokenScope(true, "s3", alice.files().stat(path("dir")).inode())));
    assertEquals("1", scoped.getObjectAsBytes(it -> it.bucket(bucket).key("dir/k")).asUtf8String());
    assertEquals(1, scoped.listObjectsV2(it -> it.bucket(bucket).prefix("dir/")).keyCount());
    scoped.headBucket(it -> it.bucket(bucket));
    assertEquals(
        List.of(bucket), scoped.listBuckets().buckets().stream().map(Bucket::name).toList());
    assertError(
        "AccessDenied", () -> scoped.getObjectAsBytes(it -> it.bucket(bucket).key("secret")));
    assertError("AccessDenied", () -> scoped.deleteObject(it -> it.bucket(bucket).key("dir/k")));
  }

  @Test
  void aCachedKeyStillNeedsItsSecretAndCanBeRevoked() throws IOException {
    NewS3Key other = gateway.newKey("alice");
    S3Client client = gateway.client(other);
    S3Client forger = gateway.client(new NewS3Key("guess", other.endpoint(), other.status()));
    assertError("SignatureDoesNotMatch", forger::listBuckets);
    client.listBuckets();
    assertError("SignatureDoesNotMatch", forger::listBuckets);
    alice.cluster().credentials().revoke(CredentialKind.S3_KEY, other.accessKeyId());
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertError("InvalidAccessKeyId", () -> client.listBuckets(it -> it.prefix("none"))));
    assertEquals(List.of(), keys());
  }

  @Test
  void anExportedBucketIsOnlyALink() throws IOException {
    String directory = "/demo/" + bucket;
    alice.files().createDirectory(directory, 0755);
    Contents.write(alice.files(), directory + "/file", "exported".getBytes(UTF_8));
    alice.files().createSymbolicLink(directory + "/out", "/demo");
    assertEquals(List.of(), keys());
    s3.deleteBucket(it -> it.bucket(bucket));
    alice.files().createSymbolicLink("/s3/" + bucket, directory);
    assertError("ServiceUnavailable", this::keys); // this gateway knew the directory; SDKs retry
    assertEquals(List.of("file"), keys());
    assertError("NoSuchKey", () -> get("out/" + bucket + "/file"));
    s3.deleteBucket(it -> it.bucket(bucket));
    assertError("NoSuchBucket", this::keys);
    assertTrue(alice.files().exists(directory + "/file"));
  }

  @Test
  void closingFinishesRunningUploadsAndRefusesNewRequests() throws Exception {
    try (TestGateway closing = TestGateway.http(cluster);
        Socket socket = new Socket(closing.endpoint().getHost(), closing.endpoint().getPort())) {
      URI url = presignPut(closing, "k");
      String head =
          "PUT %s?%s HTTP/1.1\r\nHost: %s\r\nContent-Length: 4\r\n%s\r\n\r\n"
              .formatted(
                  url.getRawPath(), url.getRawQuery(), url.getAuthority(), "Expect: 100-continue");
      socket.getOutputStream().write(head.getBytes(UTF_8));
      var statuses =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
              .lines()
              .filter(it -> it.startsWith("HTTP"))
              .iterator();
      assertEquals("HTTP/1.1 100 Continue", statuses.next());
      var closed = CompletableFuture.runAsync(closing.server()::close);
      await().atMost(Duration.ofMinutes(1)).until(() -> !closing.server().isReady());
      assertError("ServiceUnavailable", closing.client(key)::listBuckets);
      socket.getOutputStream().write("late".getBytes(UTF_8));
      assertEquals("HTTP/1.1 200 OK", statuses.next());
      closed.get();
    }
    assertEquals("late", text("k"));
  }
}
