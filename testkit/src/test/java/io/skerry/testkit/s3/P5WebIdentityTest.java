package io.skerry.testkit.s3;

import static io.skerry.testkit.s3.TestGateway.assertError;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Gateway;
import io.skerry.client.spi.Scopes;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.TemporaryKey;
import io.skerry.testkit.security.TestIssuer;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.function.Consumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;
import software.amazon.awssdk.services.sts.model.Credentials;
import software.amazon.awssdk.services.sts.model.StsException;

/// P5: a temporary key needs a valid token, and has the scope and the fate of its binding.
@Tag("e2e")
@SuppressWarnings("NullAway.Init")
final class P5WebIdentityTest extends GatewayFixture {
  private static final String ROLE = TemporaryKey.roleArn("alice");

  private TestIssuer issuer;
  private CredentialStatus binding;
  private StsClient sts;

  @BeforeEach
  void bind() throws Exception {
    issuer = new TestIssuer();
    try (Skerry admin = cluster.connect("admin")) {
      binding =
          issuer.bind(admin.cluster(), "alice", Scopes.of(admin.files(), "/s3/" + bucket, false));
    }
    sts =
        StsClient.builder()
            .endpointOverride(gateway.endpoint())
            .region(Region.US_EAST_1)
            .credentialsProvider(AnonymousCredentialsProvider.create())
            .overrideConfiguration(it -> it.retryStrategy(AwsRetryStrategy.doNotRetry()))
            .httpClientBuilder(UrlConnectionHttpClient.builder())
            .build();
  }

  @AfterEach
  void closeSts() {
    sts.close();
  }

  private Credentials assume(Consumer<AssumeRoleWithWebIdentityRequest.Builder> change)
      throws Exception {
    var request =
        AssumeRoleWithWebIdentityRequest.builder()
            .roleArn(ROLE)
            .roleSessionName("test")
            .webIdentityToken(issuer.token());
    return sts.assumeRoleWithWebIdentity(request.applyMutation(change).build()).credentials();
  }

  private static AwsCredentialsProvider provider(Credentials it) {
    return StaticCredentialsProvider.create(
        AwsSessionCredentials.create(it.accessKeyId(), it.secretAccessKey(), it.sessionToken()));
  }

  private void list(Credentials credentials) {
    try (S3Client client =
        gateway.clientBuilder(key).credentialsProvider(provider(credentials)).build()) {
      client.listObjectsV2(it -> it.bucket(bucket));
    }
  }

  private static String sign(Credentials credentials, String text) throws Exception {
    Mac mac = Mac.getInstance("HmacSHA1");
    mac.init(new SecretKeySpec(credentials.secretAccessKey().getBytes(UTF_8), "HmacSHA1"));
    return Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(UTF_8)));
  }

  @Test
  void theSdkObtainsAKeyThatWorksAtEveryGatewayUntilRevocation(@TempDir Path home)
      throws Exception {
    try (var provider =
            StsWebIdentityTokenFileCredentialsProvider.builder()
                .stsClient(sts)
                .roleArn(ROLE)
                .webIdentityTokenFile(Files.writeString(home.resolve("token"), issuer.token()))
                .build();
        S3Client job = secureGateway.clientBuilder(key).credentialsProvider(provider).build();
        var presigner = gateway.presignerBuilder(key).credentialsProvider(provider).build()) {
      job.putObject(it -> it.bucket(bucket).key("k"), RequestBody.fromString("result"));
      String other = TestGateway.newBucket(s3);
      assertError("AccessDenied", () -> job.listObjectsV2(it -> it.bucket(other)));
      var url =
          presigner.presignGetObject(it ->
              it.signatureDuration(Duration.ofMinutes(5))
                  .getObjectRequest(get -> get.bucket(bucket).key("k")));
      HttpRequest.Builder download = HttpRequest.newBuilder(url.url().toURI());
      assertEquals("result", send(download).body());

      alice.cluster().credentials().revoke(CredentialKind.WORKLOAD, binding.id());
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertTrue(send(download).body().contains("InvalidAccessKeyId")));
      assertError("InvalidAccessKeyId", () -> job.listObjectsV2(it -> it.bucket(bucket)));
      assertStsError("InvalidIdentityToken", _ -> {});
    }
  }

  @Test
  void aFormCarriesTheSessionToken() throws Exception {
    Credentials temporary = assume(_ -> {});
    String json =
        "{'expiration':'%s','conditions':[{'bucket':'%s'},{'key':'k'},{'%s':'%s'}]}"
            .formatted(
                Instant.now().plusSeconds(300),
                bucket,
                "x-amz-security-token",
                temporary.sessionToken());
    String policy = Base64.getEncoder().encodeToString(json.replace('\'', '"').getBytes(UTF_8));
    String field = "--b\r\nContent-Disposition: form-data; name=\"%s\"\r\n\r\n%s\r\n";
    String body =
        field.formatted("key", "k")
            + field.formatted("AWSAccessKeyId", temporary.accessKeyId())
            + field.formatted("x-amz-security-token", temporary.sessionToken())
            + field.formatted("policy", policy)
            + field.formatted("signature", sign(temporary, policy))
            + field.formatted("file", "posted");
    var response =
        send(
            HttpRequest.newBuilder(gateway.endpoint().resolve("/" + bucket))
                .header("Content-Type", "multipart/form-data; boundary=b")
                .POST(BodyPublishers.ofString(body + "--b--")));
    assertEquals(204, response.statusCode(), response.body());
    assertEquals("posted", text("k"));
  }

  @Test
  void aKeyExpiresAndCannotBeExtended() throws Exception {
    Credentials lasting = assume(_ -> {});
    list(lasting);
    TemporaryKey session = TemporaryKey.parse(lasting.sessionToken()).orElseThrow();
    String extended =
        new TemporaryKey(session.binding(), session.macVersion(), session.expiresAtMillis() + 1)
            .sessionToken();
    assertError("SignatureDoesNotMatch", () -> list(lasting.copy(it -> it.sessionToken(extended))));
    assertError("InvalidToken", () -> list(lasting.copy(it -> it.sessionToken("from Amazon"))));

    Credentials brief = assume(it -> it.durationSeconds(1));
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertError("ExpiredToken", () -> list(brief)));
    // Nor does the root leader accept it from a gateway that ignores the expiry.
    String text = "GET\n\n\n" + (Instant.now().getEpochSecond() + 300) + "\n/";
    var proof =
        new Gateway.Proof(
            brief.accessKeyId(),
            "",
            text,
            sign(brief, text),
            TemporaryKey.parse(brief.sessionToken()));
    assertEquals(
        ErrorCode.NOT_FOUND,
        assertThrows(SkerryException.class, () -> gateway.calls().authenticate(proof)).errorCode());
  }

  @Test
  void theSdkUnderstandsRefusals() throws Exception {
    String foreign = new TestIssuer().token();
    assertStsError("InvalidIdentityToken", it -> it.webIdentityToken(foreign));
    assertStsError("InvalidIdentityToken", it -> it.roleArn(TemporaryKey.roleArn("bob")));
    assertStsError("ValidationError", it -> it.policy("{}"));
    StsException other = assertThrows(StsException.class, sts::getCallerIdentity);
    assertEquals("InvalidAction", other.awsErrorDetails().errorCode());
  }

  private void assertStsError(
      String code, Consumer<AssumeRoleWithWebIdentityRequest.Builder> change) {
    StsException error = assertThrows(StsException.class, () -> assume(change));
    assertEquals(code, error.awsErrorDetails().errorCode(), error::getMessage);
  }
}
