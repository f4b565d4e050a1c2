package io.skerry.testkit.s3;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.Skerry;
import io.skerry.client.admin.NewS3Key;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.s3.Gateway;
import io.skerry.proto.types.TokenScope;
import io.skerry.provision.join.GatewayIdentity;
import io.skerry.s3.S3Server;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.transport.security.Pem;
import io.skerry.web.ListenAddress;
import io.skerry.web.SelfSignedCertificate;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.function.Executable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;

/// An S3 gateway in this JVM, and AWS SDK clients for it. The clients do not retry, and need not be
/// closed.
public final class TestGateway implements AutoCloseable {
  private final LocalCluster cluster;
  private final Optional<SelfSignedCertificate> certificate;
  private final Skerry skerry;
  private final S3Server server;

  private TestGateway(LocalCluster cluster, Optional<SelfSignedCertificate> certificate)
      throws IOException {
    this.cluster = cluster;
    this.certificate = certificate;
    ListenAddress address = ListenAddress.loopback();
    if (certificate.isPresent()) {
      address =
          new ListenAddress(
              address.socket(),
              Optional.of(certificate.get().obtain(List.of("localhost"), Instant.now())));
    }
    skerry = Skerry.connect(identity(cluster).withoutCaches());
    server =
        S3Server.start(
            skerry, new S3Server.Options(address, Optional.empty(), Optional.empty(), ""));
    await()
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofMinutes(1))
        .until(server::isReady);
  }

  private static synchronized ClientConfig identity(LocalCluster cluster) throws IOException {
    return GatewayIdentity.obtain(cluster.config("admin", "a"), cluster.identity("gateway"))
        .withSite("a");
  }

  /// Starts a gateway without TLS, and waits until it is ready.
  public static TestGateway http(LocalCluster cluster) throws IOException {
    return new TestGateway(cluster, Optional.empty());
  }

  /// Like [#http], with a certificate that only this gateway's clients trust.
  public static TestGateway https(LocalCluster cluster) throws IOException {
    return new TestGateway(
        cluster,
        Optional.of(new SelfSignedCertificate(cluster.identity("tls-" + UUID.randomUUID()))));
  }

  public S3Server server() {
    return server;
  }

  /// Returns the calls that this gateway can make to the metadata servers.
  Gateway calls() {
    return skerry.files().extension(Gateway.class);
  }

  public URI endpoint() {
    return server.endpoint();
  }

  /// Creates a key with all permissions of a user.
  public NewS3Key newKey(String user) throws IOException {
    return newKey(user, TokenScope.FULL);
  }

  public NewS3Key newKey(String user, TokenScope scope) throws IOException {
    try (Skerry owner = cluster.connect(user)) {
      return owner.cluster().credentials().createS3Key("", "test", Duration.ZERO, scope);
    }
  }

  public S3Client client(NewS3Key key) {
    return clientBuilder(key).build();
  }

  public S3ClientBuilder clientBuilder(NewS3Key key) {
    var http = UrlConnectionHttpClient.builder();
    certificate.ifPresent(it -> http.tlsTrustManagersProvider(() -> trust(it.file())));
    return clientBuilder(endpoint(), credentials(key)).httpClientBuilder(http);
  }

  /// Returns a client with the settings that `skerry s3 key create` printed.
  public static S3Client client(String profile) throws IOException {
    Properties settings = new Properties();
    settings.load(new StringReader(profile));
    var key =
        AwsBasicCredentials.create(
            settings.getProperty("aws_access_key_id"),
            settings.getProperty("aws_secret_access_key"));
    Path bundle = Path.of(settings.getProperty("ca_bundle"));
    return clientBuilder(
            URI.create(settings.getProperty("endpoint_url")), StaticCredentialsProvider.create(key))
        .httpClientBuilder(
            UrlConnectionHttpClient.builder().tlsTrustManagersProvider(() -> trust(bundle)))
        .build();
  }

  /// Prepares a client for any gateway without TLS.
  public static S3ClientBuilder clientBuilder(URI endpoint, StaticCredentialsProvider credentials) {
    return S3Client.builder()
        .endpointOverride(endpoint)
        .region(Region.US_EAST_1)
        .forcePathStyle(true)
        .credentialsProvider(credentials)
        .overrideConfiguration(it -> it.retryStrategy(AwsRetryStrategy.doNotRetry()))
        .httpClientBuilder(UrlConnectionHttpClient.builder());
  }

  public S3Presigner presigner(NewS3Key key) {
    return presignerBuilder(key).build();
  }

  S3Presigner.Builder presignerBuilder(NewS3Key key) {
    return S3Presigner.builder()
        .endpointOverride(endpoint())
        .region(Region.US_EAST_1)
        .serviceConfiguration(S3Configuration.builder().pathStyleAccessEnabled(true).build())
        .credentialsProvider(credentials(key));
  }

  private static StaticCredentialsProvider credentials(NewS3Key key) {
    return StaticCredentialsProvider.create(
        AwsBasicCredentials.create(key.accessKeyId(), key.secretAccessKey()));
  }

  private static TrustManager[] trust(Path certificate) {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setCertificateEntry(
          "gateway", Pem.certificates(Files.readString(certificate)).getFirst());
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      return factory.getTrustManagers();
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Returns a bucket name that no other test uses.
  public static String uniqueName() {
    return "test-" + UUID.randomUUID();
  }

  /// Creates a bucket and returns its name. Its directory is `/s3/NAME`.
  public static String newBucket(S3Client s3) {
    String name = uniqueName();
    s3.createBucket(it -> it.bucket(name));
    return name;
  }

  /// Asserts that a call fails with an S3 error code.
  public static S3Exception assertError(String code, Executable call) {
    S3Exception error = assertThrows(S3Exception.class, call);
    assertEquals(code, error.awsErrorDetails().errorCode(), error::getMessage);
    return error;
  }

  /// Ends the gateway's calls to the cluster without letting its requests finish, as a crash would.
  public void disconnect() {
    skerry.close();
  }

  @Override
  public void close() {
    server.close();
    skerry.close();
  }
}
