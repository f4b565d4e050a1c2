package io.skerry.client.internal;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.skerry.client.Skerry;
import io.skerry.client.auth.Login;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.GatewayCertificates.Certificate;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.s3.Gateway;
import io.skerry.proto.rpc.AuthenticateKeyReply;
import io.skerry.proto.rpc.AuthenticateKeyRequest;
import io.skerry.proto.rpc.BucketInfo;
import io.skerry.proto.rpc.BucketRequest;
import io.skerry.proto.rpc.Entry;
import io.skerry.proto.rpc.FindBucketReply;
import io.skerry.proto.rpc.GatewayServiceGrpc;
import io.skerry.proto.rpc.IssueTemporaryKeyReply;
import io.skerry.proto.rpc.IssueTemporaryKeyRequest;
import io.skerry.proto.rpc.ListBucketsReply;
import io.skerry.proto.rpc.ListBucketsRequest;
import io.skerry.proto.rpc.ObjectServiceGrpc;
import io.skerry.proto.rpc.RegisterGatewayRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.TemporaryKey;
import io.skerry.proto.wire.WorkloadMessages;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Implements [Gateway] with requests to the metadata servers.
final class RemoteGateway implements Gateway {
  private final MetadataCalls calls;
  private final GatewayCertificates issued;

  /// The certificates that are not due for renewal, by credential ID. Every Version 2 request is
  /// authenticated, and signing a certificate takes the leader milliseconds.
  private final Map<String, Certificate> certificates = new ConcurrentHashMap<>();

  private record VerifiedLogin(Proof proof, String user, ByteString key, Certificate certificate)
      implements Login {
    @Override
    public byte[] signingKey() {
      return key.toByteArray();
    }

    @Override
    public boolean isStale() {
      return certificate.isStale();
    }

    @Override
    public String toString() {
      return "Login[" + proof.accessKeyId() + ']';
    }
  }

  RemoteGateway(MetadataCalls calls, GatewayCertificates issued) {
    this.calls = calls;
    this.issued = issued;
  }

  @Override
  public void register(String endpoint) throws SkerryException {
    register(endpoint, "");
  }

  @Override
  public void register(String endpoint, String certificate) throws SkerryException {
    var request =
        RegisterGatewayRequest.newBuilder()
            .setEndpoint(endpoint)
            .setCertificate(certificate)
            .build();
    calls.queryCluster(GatewayServiceGrpc.getRegisterGatewayMethod(), request);
    // Fails if an existing namespace is unsuitable.
    Optional<Entry> unused = findBucket(NAMESPACE);
  }

  @Override
  public Login authenticate(Proof proof) throws SkerryException {
    return verify(proof);
  }

  @Override
  public IssuedKey issueTemporaryKey(String user, String token, Duration ttl, String sessionName)
      throws SkerryException {
    var request =
        IssueTemporaryKeyRequest.newBuilder()
            .setUser(user)
            .setWorkloadToken(token)
            .setTtlSeconds(Math.toIntExact(ttl.toSeconds()))
            .setSessionName(sessionName)
            .build();
    IssueTemporaryKeyReply reply =
        calls.queryCluster(GatewayServiceGrpc.getIssueTemporaryKeyMethod(), request);
    return new IssuedKey(
        reply.getAccessKeyId(),
        reply.getSecretAccessKey(),
        TemporaryKey.parse(reply.getSessionToken()).orElseThrow(),
        WorkloadMessages.claims(reply.getClaims()));
  }

  private VerifiedLogin verify(Proof proof) throws SkerryException {
    Optional<Certificate> cached = freshCertificate(proof);
    var request =
        AuthenticateKeyRequest.newBuilder()
            .setAccessKeyId(proof.accessKeyId())
            .setScope(proof.scope())
            .setStringToSign(proof.stringToSign())
            .setSignature(proof.signature())
            .setSessionToken(proof.temporary().map(TemporaryKey::sessionToken).orElse(""));
    if (cached.isEmpty()) {
      request.setPublicKey(issued.publicKey());
    }
    String trustId = issued.trustId();
    AuthenticateKeyReply reply =
        calls.queryCluster(GatewayServiceGrpc.getAuthenticateKeyMethod(), request.build());
    Certificate certificate =
        cached.isPresent() ? cached.get() : issued.parse(reply.getCertificate(), trustId);
    if (cached.isEmpty()) {
      certificates.values().removeIf(issued::isDue);
      certificates.put(proof.credentialId(), certificate);
    }
    return new VerifiedLogin(proof, reply.getUser(), reply.getSigningKey(), certificate);
  }

  private Optional<Certificate> freshCertificate(Proof proof) {
    return Optional.ofNullable(certificates.get(proof.credentialId()))
        .filter(it -> !issued.isDue(it));
  }

  @Override
  public Skerry connect(Supplier<Login> newest) {
    return issued.connect(
        ((VerifiedLogin) newest.get()).certificate(),
        () -> {
          Proof proof = ((VerifiedLogin) newest.get()).proof();
          Optional<Certificate> fresh = freshCertificate(proof);
          return fresh.isPresent() ? fresh.get() : verify(proof).certificate();
        });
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

  /// Implements [Resolver].
  public static Optional<Entry> resolve(MetadataCalls calls, String path) throws SkerryException {
    var request = BucketRequest.newBuilder().setName(path.substring(path.lastIndexOf('/') + 1));
    FindBucketReply reply =
        calls.queryGroup(NAMESPACE, ObjectServiceGrpc.getResolveBucketMethod(), request.build());
    return reply.hasBucket() ? Optional.of(entry(reply.getBucket())) : Optional.empty();
  }

  private static Entry entry(BucketInfo bucket) {
    return new Entry(
        bucket.getName(),
        bucket.getDirectory(),
        bucket.getExported(),
        bucket.getOwner(),
        Instant.ofEpochMilli(bucket.getCreatedAtMillis()),
        bucket.getInode(),
        bucket.getDangling());
  }
}
