package io.skerry.client.internal;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.client.s3.Gateway;
import io.skerry.proto.rpc.AuthenticateKeyReply;
import io.skerry.proto.rpc.AuthenticateKeyRequest;
import io.skerry.proto.rpc.BucketInfo;
import io.skerry.proto.rpc.BucketRequest;
import io.skerry.proto.rpc.Entry;
import io.skerry.proto.rpc.FindBucketReply;
import io.skerry.proto.rpc.GatewayServiceGrpc;
import io.skerry.proto.rpc.ListBucketsReply;
import io.skerry.proto.rpc.ListBucketsRequest;
import io.skerry.proto.rpc.RegisterGatewayRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// Implements [Gateway] with requests to the metadata servers.
final class RemoteGateway implements Gateway {
  /// The pause after a failed renewal. A refusal lasts until the key presents a newer signature.
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final MetadataCalls calls;
  private final ChannelPool channels;
  private final Function<Supplier<MutualTls>, Skerry> connector;
  private final KeyPair keyPair = newKeyPair();

  /// The certificates that are not due for renewal, by access key ID. Every Version 2 request is
  /// authenticated, and signing a certificate takes the leader milliseconds.
  private final Map<String, KeyCertificate> certificates = new ConcurrentHashMap<>();

  /// @param trustId the CAs that the gateway trusted when the certificate was requested
  /// @param renewAtNanos by [SuspendAwareClock]
  private record KeyCertificate(MutualTls tls, String trustId, long renewAtNanos) {}

  private record VerifiedLogin(Proof proof, String user, ByteString key, KeyCertificate certificate)
      implements Login {
    @Override
    public byte[] signingKey() {
      return key.toByteArray();
    }

    @Override
    public boolean isStale() {
      return SuspendAwareClock.nanos() - certificate.renewAtNanos() >= 0;
    }

    @Override
    public String toString() {
      return "Login[" + proof.accessKeyId() + ']';
    }
  }

  /// @param connector creates a client that polls the supplier for its current certificate
  RemoteGateway(
      MetadataCalls calls, ChannelPool channels, Function<Supplier<MutualTls>, Skerry> connector) {
    this.calls = calls;
    this.channels = channels;
    this.connector = connector;
  }

  private static KeyPair newKeyPair() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support P-256", e);
    }
  }

  @Override
  public void register(String endpoint) throws SkerryException {
    var request = RegisterGatewayRequest.newBuilder().setEndpoint(endpoint).build();
    calls.queryCluster(GatewayServiceGrpc.getRegisterGatewayMethod(), request);
    // Fails if an existing namespace is unsuitable.
    Optional<Entry> unused = findBucket(NAMESPACE);
  }

  @Override
  public Login authenticate(Proof proof) throws SkerryException {
    return verify(proof);
  }

  private VerifiedLogin verify(Proof proof) throws SkerryException {
    Optional<KeyCertificate> cached = freshCertificate(proof);
    var request =
        AuthenticateKeyRequest.newBuilder()
            .setAccessKeyId(proof.accessKeyId())
            .setScope(proof.scope())
            .setStringToSign(proof.stringToSign())
            .setSignature(proof.signature());
    if (cached.isEmpty()) {
      request.setPublicKey(ByteString.copyFrom(keyPair.getPublic().getEncoded()));
    }
    String trustId = channels.tls().trustId();
    AuthenticateKeyReply reply =
        calls.queryCluster(GatewayServiceGrpc.getAuthenticateKeyMethod(), request.build());
    KeyCertificate certificate = cached.isPresent() ? cached.get() : parse(reply, trustId);
    if (cached.isEmpty()) {
      certificates.values().removeIf(this::isDue);
      certificates.put(proof.accessKeyId(), certificate);
    }
    return new VerifiedLogin(proof, reply.getUser(), reply.getSigningKey(), certificate);
  }

  private Optional<KeyCertificate> freshCertificate(Proof proof) {
    return Optional.ofNullable(certificates.get(proof.accessKeyId())).filter(it -> !isDue(it));
  }

  private boolean isDue(KeyCertificate certificate) {
    return SuspendAwareClock.nanos() - certificate.renewAtNanos() >= 0
        || !certificate.trustId().equals(channels.tls().trustId());
  }

  private KeyCertificate parse(AuthenticateKeyReply reply, String trustId) throws SkerryException {
    try {
      MutualTls tls =
          new MutualTls(
              keyPair.getPrivate(),
              Pem.certificates(reply.getCertificateChain()),
              TrustBundle.parse(reply.getCaCertificates()));
      long halfLife = TimeUnit.MILLISECONDS.toNanos(reply.getTtlMillis()) / 2;
      return new KeyCertificate(tls, trustId, SuspendAwareClock.nanos() + halfLife);
    } catch (GeneralSecurityException e) {
      throw new SkerryException(
          ErrorCode.INTERNAL, "", "the server sent an invalid certificate: " + e.getMessage(), e);
    }
  }

  @Override
  public Skerry connect(Supplier<Login> newest) {
    return connector.apply(new Renewal(() -> (VerifiedLogin) newest.get()));
  }

  /// Supplies the current certificate of one client.
  private final class Renewal implements Supplier<MutualTls> {
    private final Supplier<VerifiedLogin> newest;
    private KeyCertificate current;
    private long retryAtNanos = System.nanoTime();

    Renewal(Supplier<VerifiedLogin> newest) {
      this.newest = newest;
      this.current = newest.get().certificate();
    }

    @Override
    public synchronized MutualTls get() {
      if (isDue(current)) {
        Proof proof = newest.get().proof();
        current = freshCertificate(proof).orElseGet(() -> renew(proof));
      }
      return current.tls();
    }

    private KeyCertificate renew(Proof proof) {
      if (System.nanoTime() - retryAtNanos < 0) {
        return current;
      }
      try {
        return verify(proof).certificate();
      } catch (SkerryException e) {
        // Not reported here: calls fail with the server's error once the certificate is rejected.
        retryAtNanos = System.nanoTime() + RETRY_NANOS;
        return current;
      }
    }
  }

  @Override
  public Optional<Entry> findBucket(String name) throws SkerryException {
    var request = BucketRequest.newBuilder().setName(name).build();
    return query(GatewayServiceGrpc.getFindBucketMethod(), request)
        .filter(FindBucketReply::hasBucket)
        .map(reply -> entry(reply.getBucket()));
  }

  @Override
  public List<Entry> listBuckets() throws SkerryException {
    List<Entry> buckets = new ArrayList<>();
    String after = "";
    do {
      var request = ListBucketsRequest.newBuilder().setAfter(after).build();
      ListBucketsReply page =
          query(GatewayServiceGrpc.getListBucketsMethod(), request)
              .orElse(ListBucketsReply.getDefaultInstance());
      page.getBucketsList().forEach(bucket -> buckets.add(entry(bucket)));
      after = page.getLastName();
    } while (!after.isEmpty());
    return List.copyOf(buckets);
  }

  @Override
  public String cors(Entry bucket) throws SkerryException {
    var request = BucketRequest.newBuilder().setName(bucket.name()).build();
    return query(GatewayServiceGrpc.getGetBucketCorsMethod(), request)
        .map(reply -> reply.getRules().toStringUtf8())
        .orElse("");
  }

  /// Queries the bucket namespace. Returns empty if that does not exist.
  private <Q, R> Optional<R> query(MethodDescriptor<Q, R> method, Q request)
      throws SkerryException {
    try {
      return Optional.of(calls.queryGroup(NAMESPACE, method, request));
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static Entry entry(BucketInfo bucket) {
    return new Entry(
        bucket.getName(),
        bucket.getDirectory(),
        bucket.getExported(),
        bucket.getOwner(),
        Instant.ofEpochMilli(bucket.getCreatedAtMillis()));
  }
}
