package io.skerry.metadata.rpc.identity;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.identity.RedeemToken;
import io.skerry.metadata.command.mirror.NamespaceLocations;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.admission.PerUserRateLimiter;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.proto.rpc.EnrollReply;
import io.skerry.proto.rpc.EnrollRequest;
import io.skerry.proto.rpc.FindHandoversReply;
import io.skerry.proto.rpc.FindHandoversRequest;
import io.skerry.proto.rpc.JoinReply;
import io.skerry.proto.rpc.JoinRequest;
import io.skerry.proto.rpc.JoinServiceGrpc;
import io.skerry.proto.rpc.MetadataServerInfo;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceLocation;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.Sha256;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.PresentedCredential;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Issues a certificate in exchange for a token and proof of possession of a new key. This is the
/// only service reachable without a certificate, so failed joins are rate-limited.
public final class JoinHandlers implements BindableService {
  private static final String PROOF_PREFIX = "skerry-join-v1";
  private static final int SECRET_BYTES = 32;
  private static final int MAX_KEY_BYTES = 256;
  private static final int CURVE_BITS = 256;
  private static final int MAX_HOSTS = 16;
  private static final int FAILURES_PER_SECOND = 20;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final AdvertisedServers servers;
  private final CredentialIssuer issuer;
  private final TokenExchange exchange;
  private final WorkloadExchange workloads;
  private final EnrollmentCalls enrollment;
  private final PerUserRateLimiter joinFailures = PerUserRateLimiter.perSecond(FAILURES_PER_SECOND);

  /// Limits the audit records of failed exchanges. Never rejects a request.
  private final PerUserRateLimiter auditedExchangeFailures =
      PerUserRateLimiter.perSecond(FAILURES_PER_SECOND);

  public JoinHandlers(
      HandlerDependencies shared, AdvertisedServers servers, EnrollmentCalls enrollment) {
    this.enrollment = enrollment;
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.servers = servers;
    this.issuer = new CredentialIssuer(shared);
    this.exchange = new TokenExchange(shared, servers);
    this.workloads = new WorkloadExchange(shared, servers);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(JoinServiceGrpc.getServiceDescriptor())
        .unary(JoinServiceGrpc.getJoinMethod(), this::join)
        .unary(JoinServiceGrpc.getExchangeMethod(), this::exchange)
        .unary(JoinServiceGrpc.getExchangeWorkloadMethod(), this::exchangeWorkload)
        .unary(JoinServiceGrpc.getExchangeDeviceMethod(), this::exchangeDevice)
        .unary(JoinServiceGrpc.getEnrollMethod(), this::enroll)
        .unary(JoinServiceGrpc.getFindHandoversMethod(), this::findHandovers)
        .build();
  }

  private JoinReply join(JoinRequest request) {
    JoinReply reply = limitFailures("Join", () -> admit(request));
    Audit.record(
        WireEnum.ROLE.decode(reply.getRole()).label() + '/' + reply.getName(), "Join", "done");
    return reply;
  }

  private EnrollReply enroll(EnrollRequest request) {
    return limitFailures("Enroll", () -> enrollment.enroll(leadingRoot(), request));
  }

  private FindHandoversReply findHandovers(FindHandoversRequest request) {
    BlockingPolicy.requireBlockingThread();
    var reply = FindHandoversReply.newBuilder();
    for (GroupReplica replica : resolver.groups().data()) {
      for (NamespaceLocation it : replica.readApplied(NamespaceLocations::of)) {
        it.movedAt(request.getPrimariesOrDefault(it.namespace(), ""), servers.cluster())
            .ifPresent(millis -> reply.putSinceMillis(it.namespace(), millis));
      }
    }
    return reply.build();
  }

  private <T> T limitFailures(String method, Supplier<T> call) {
    if (!joinFailures.hasToken("", System.nanoTime())) {
      throw new RpcException(ErrorCode.BUSY, "too many failed join attempts; retry in a second");
    }
    try {
      return call.get();
    } catch (RpcException e) {
      if (!e.code().retryable()) {
        boolean _ = joinFailures.tryAcquire("", System.nanoTime());
        Audit.record("unknown", method, "refused: " + e.getMessage());
      }
      throw e;
    }
  }

  private JoinReply exchange(JoinRequest request) {
    GroupReplica root = root(request);
    return audited(
        "Exchange", () -> exchange.issueCertificate(root, request, verifiedKey(request)));
  }

  private JoinReply exchangeDevice(JoinRequest request) {
    BlockingPolicy.requireBlockingThread();
    var _ = root(request);
    return audited("ExchangeDevice", () -> exchange.issueForDevice(request, verifiedKey(request)));
  }

  /// Exchanges are exempt from the failure rate limit, so that a job with a thousand tasks and an
  /// expired token cannot lock out other users.
  private JoinReply audited(String method, Supplier<JoinReply> call) {
    try {
      JoinReply reply = call.get();
      Audit.record(Role.USER.label() + '/' + reply.getName(), method, "done");
      return reply;
    } catch (RpcException e) {
      if (!e.code().retryable() && auditedExchangeFailures.tryAcquire("", System.nanoTime())) {
        Audit.record("unknown", method, "refused: " + e.getMessage());
      }
      throw e;
    }
  }

  private JoinReply exchangeWorkload(JoinRequest request) {
    BlockingPolicy.requireBlockingThread();
    var _ = root(request);
    return workloads.issueCertificate(request, verifiedKey(request));
  }

  private JoinReply admit(JoinRequest request) {
    GroupReplica root = root(request);
    PublicKey key = verifiedKey(request);
    byte[] hash = Sha256.of(request.getSecret().toByteArray());
    byte[] keyHash = Sha256.of(key.getEncoded());
    Optional<Token> found = calls.read(root, view -> view.get(Token.key(hash)));
    Token token =
        found
            .filter(row -> row.isRedeemableBy(keyHash, mutations.nowMillis()))
            .orElseThrow(() -> refusal(found, keyHash));
    checkHosts(request, token);
    if (token.role().isUser() && resolver.snapshot().accounts().user(token.name()).isEmpty()) {
      throw new RpcException(ErrorCode.TOKEN_REFUSED, "user " + token.name() + " does not exist");
    }
    // Before the redemption, so that a join at the very end of an overlap is still recorded.
    CertificateAuthority ca = issuer.loadCa();
    mutations.submitWithoutSession(
        root,
        Caller.SERVICE,
        new RedeemToken(hash, keyHash, mutations.nowMillis(), request.getHostName()));
    Token used =
        calls
            .readApplied(root, view -> view.get(Token.key(hash)))
            .filter(row -> row.use().isPresent())
            .orElseThrow(() -> new RpcException(ErrorCode.TOKEN_REFUSED, "the token has expired"));
    return issueCertificate(ca, used, key, request.getHostsList());
  }

  /// Explains why a token was rejected. A server token redeemed with another key may have been
  /// stolen, and creating a new token would not revoke the resulting certificate.
  private static RpcException refusal(Optional<Token> token, byte[] keyHash) {
    String reason =
        token
            .filter(row -> row.role().isServer())
            .filter(row -> row.use().filter(use -> !use.matchesKey(keyHash)).isPresent())
            .map(row ->
                "the token has already been used; if you did not use it, it may have been"
                    + " stolen, so before creating a new one run: "
                    + ShellCommand.of("skerry node revoke %s", row.name()))
            .orElse("the token is unknown, already used or expired");
    return new RpcException(ErrorCode.TOKEN_REFUSED, reason);
  }

  private GroupReplica root(JoinRequest request) {
    if (!request.getCluster().equals(servers.cluster())) {
      throw new RpcException(
          ErrorCode.WRONG_CLUSTER, "this server belongs to cluster " + servers.cluster());
    }
    return leadingRoot();
  }

  private GroupReplica leadingRoot() {
    GroupReplica root = resolver.groups().root();
    if (!root.isLeader()) {
      String join = root.leaderAddress().flatMap(servers::joinAddressOf).orElse("");
      throw new RpcException(
          ErrorCode.NOT_LEADER, "this server is not the leader of the root group", join);
    }
    return root;
  }

  /// Verifies the caller's proof of possession and returns its public key.
  private static PublicKey verifiedKey(JoinRequest request) {
    if (request.getSecret().size() != SECRET_BYTES) {
      throw RpcException.invalid("the token secret has an invalid length");
    }
    byte[] encoded = request.getPublicKey().toByteArray();
    PublicKey key = publicKey(encoded);
    try {
      Signature signature = Signature.getInstance("SHA256withECDSA");
      signature.initVerify(key);
      signature.update(PROOF_PREFIX.getBytes(StandardCharsets.US_ASCII));
      signature.update(request.getSecret().toByteArray());
      signature.update(encoded);
      if (!signature.verify(request.getProof().toByteArray())) {
        throw new RpcException(
            ErrorCode.TOKEN_REFUSED, "the proof of possession does not match the public key");
      }
      return key;
    } catch (GeneralSecurityException e) {
      throw RpcException.invalid("cannot parse the proof of possession");
    }
  }

  /// Parses the public key of a requested certificate.
  static PublicKey publicKey(byte[] encoded) {
    try {
      if (encoded.length <= MAX_KEY_BYTES
          && KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(encoded))
              instanceof ECPublicKey key
          && key.getParams().getCurve().getField().getFieldSize() == CURVE_BITS) {
        return key;
      }
    } catch (GeneralSecurityException e) {
      throw RpcException.invalid("cannot parse the public key");
    }
    throw RpcException.invalid("the public key is not a P-256 key");
  }

  private static void checkHosts(JoinRequest request, Token token) {
    boolean valid =
        request.getHostsCount() <= MAX_HOSTS
            && request.getHostsList().stream().allMatch(CertificateAuthority::isAllowedHost);
    if (token.role().isServer() && !valid) {
      throw RpcException.invalid(
          "hosts must be at most " + MAX_HOSTS + " DNS names or IP addresses");
    }
  }

  /// Issues the certificate. Serial number and issue time are derived from the token row and the
  /// request, so a retry gets the same certificate.
  private JoinReply issueCertificate(
      CertificateAuthority ca, Token token, PublicKey key, List<String> hosts) {
    try {

      PeerIdentity identity = new PeerIdentity(servers.cluster(), token.role(), token.name());
      Optional<PresentedCredential> device = token.deviceKey().map(this::device);
      CertificateAuthority.Issuance issue =
          new CertificateAuthority.Issuance(
              serial(token, key, hosts),
              issuer.recordJoin(ca, identity, key, token.use().orElseThrow().atMillis()),
              device);
      X509Certificate certificate = ca.issue(identity, key, hosts, issue);
      JoinReply.Builder reply = JoinReply.newBuilder();
      if (token.role() == Role.METADATA) {
        addClusterInfo(reply);
      }
      return reply
          .setCertificateChain(ca.chain(certificate))
          .setCaCertificate(ca.trust().pem())
          .setName(token.name())
          .setRole(WireEnum.ROLE.encode(token.role()))
          .setSite(token.location().site())
          .setRack(token.location().rack())
          .addAllMetadataServers(servers.addresses())
          .setServerTimeMillis(mutations.nowMillis())
          .build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign the certificate", e);
    }
  }

  private PresentedCredential device(RowKey<Credential> key) {
    return calls
        .readApplied(resolver.groups().root(), view -> view.get(key))
        .map(CredentialIssuer::claim)
        .orElseThrow(() -> new RpcException(ErrorCode.TOKEN_REFUSED, "the device was revoked"));
  }

  /// Adds the cluster configuration that a joining metadata server needs.
  private void addClusterInfo(JoinReply.Builder reply) {
    ClusterIdentity cluster =
        resolver.snapshot().cluster().orElseThrow(RpcException::bootstrapping);
    reply
        .setIncarnation(cluster.incarnation())
        .setDataGroups(cluster.dataGroups())
        .putAllSettings(servers.settings());
    for (Peer peer : servers.servers()) {
      reply.addServers(
          MetadataServerInfo.newBuilder()
              .setName(peer.name())
              .setAddress(peer.address())
              .setJoinAddress(peer.joinAddress()));
    }
  }

  private static byte[] serial(Token token, PublicKey key, List<String> hosts) {
    ByteArrayOutputStream input = new ByteArrayOutputStream();
    input.writeBytes(token.hash());
    input.writeBytes(key.getEncoded());
    input.writeBytes(String.join("\n", hosts).getBytes(StandardCharsets.UTF_8));
    return Sha256.of(input.toByteArray());
  }
}
