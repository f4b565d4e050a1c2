package io.skerry.metadata.rpc.identity;

import io.grpc.stub.StreamObserver;
import io.skerry.metadata.command.identity.RedeemToken;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.model.Token;
import io.skerry.metadata.model.User;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.admission.FailureRateLimiter;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.audit.RemoteAddressInterceptor;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.JoinReply;
import io.skerry.proto.rpc.JoinRequest;
import io.skerry.proto.rpc.JoinServiceGrpc;
import io.skerry.proto.rpc.MetadataServerInfo;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.Revocations;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Issues a certificate in exchange for a token and proof of possession of a new key. This is the
/// only service reachable without a certificate, so failed joins are rate-limited.
public final class JoinHandlers extends JoinServiceGrpc.JoinServiceImplBase {
  private static final String PROOF_PREFIX = "skerry-join-v1";
  private static final int SECRET_BYTES = 32;
  private static final int MAX_KEY_BYTES = 256;
  private static final int CURVE_BITS = 256;
  private static final int MAX_HOSTS = 16;
  private static final int FAILURES_PER_SECOND = 20;

  private final RequestResolver access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final AdvertisedServers voters;
  private final TokenExchange exchange;
  private final FailureRateLimiter budget = new FailureRateLimiter(FAILURES_PER_SECOND);

  /// Limits the audit records of failed exchanges. Never rejects a request.
  private final FailureRateLimiter audited = new FailureRateLimiter(FAILURES_PER_SECOND);

  public JoinHandlers(
      RequestResolver access,
      GroupCalls calls,
      Mutations mutations,
      KeyRing keys,
      AdvertisedServers voters) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
    this.voters = voters;
    this.exchange = new TokenExchange(calls, mutations, keys, voters);
  }

  @Override
  public void join(JoinRequest request, StreamObserver<JoinReply> observer) {
    Responses.send(
        observer,
        "Join",
        () -> {
          if (budget.exhausted()) {
            throw new RpcException(
                ErrorCode.BUSY, "too many failed join attempts; retry in a second");
          }
          try {
            JoinReply reply = admit(request);
            Audit.record(
                reply.getRole() + '/' + reply.getName(),
                "Join",
                RemoteAddressInterceptor.address(),
                "done");
            return reply;
          } catch (RpcException e) {
            if (!e.code().retryable()) {
              budget.spend();
              Audit.record(
                  "unknown",
                  "Join",
                  RemoteAddressInterceptor.address(),
                  "refused: " + e.getMessage());
            }
            throw e;
          }
        });
  }

  /// Exempt from the failure rate limit, so that a job with a thousand tasks and an expired token
  /// cannot lock out other users.
  @Override
  public void exchange(JoinRequest request, StreamObserver<JoinReply> observer) {
    Responses.send(
        observer,
        "Exchange",
        () -> {
          GroupReplica root = root(request);
          String who = Role.USER.word() + '/' + request.getUser();
          try {
            JoinReply reply = exchange.certificate(root, request, provenKey(request));
            Audit.record(who, "Exchange", RemoteAddressInterceptor.address(), "done");
            return reply;
          } catch (RpcException e) {
            if (!e.code().retryable() && !audited.exhausted()) {
              audited.spend();
              Audit.record(
                  "unknown",
                  "Exchange",
                  RemoteAddressInterceptor.address(),
                  "refused: " + e.getMessage());
            }
            throw e;
          }
        });
  }

  private JoinReply admit(JoinRequest request) {
    GroupReplica root = root(request);
    PublicKey key = provenKey(request);
    byte[] hash = sha256(request.getSecret().toByteArray());
    byte[] applicant = sha256(key.getEncoded());
    Optional<Token> found = calls.read(root, view -> view.get(Token.key(hash)));
    Token token =
        found
            .filter(row -> row.openTo(applicant, mutations.nowMillis()))
            .orElseThrow(() -> refusal(found, applicant));
    checkHosts(request, token);
    if (!token.role().server() && access.rows().user(token.name()).isEmpty()) {
      throw new RpcException(ErrorCode.TOKEN_REFUSED, "user " + token.name() + " does not exist");
    }
    mutations.submitFree(
        root, Caller.SERVICE, new RedeemToken(hash, applicant, mutations.nowMillis()));
    Token used =
        calls
            .readApplied(root, view -> view.get(Token.key(hash)))
            .filter(row -> row.use().isPresent())
            .orElseThrow(() -> new RpcException(ErrorCode.TOKEN_REFUSED, "the token has expired"));
    return certify(root, used, key, request.getHostsList());
  }

  /// Explains why a token was rejected. A server token redeemed with another key may have been
  /// stolen, and creating a new token would not revoke the resulting certificate.
  private static RpcException refusal(Optional<Token> token, byte[] applicant) {
    String reason =
        token
            .filter(row -> row.role().server())
            .filter(row -> row.use().filter(use -> !use.by(applicant)).isPresent())
            .map(
                row ->
                    "the token has already been used; if you did not use it, it may have been stolen, so before creating a new one run: skerry node revoke "
                        + row.name())
            .orElse("the token is unknown, already used or expired");
    return new RpcException(ErrorCode.TOKEN_REFUSED, reason);
  }

  private GroupReplica root(JoinRequest request) {
    if (!request.getCluster().equals(voters.cluster())) {
      throw new RpcException(ErrorCode.WRONG_CLUSTER, "this server belongs to cluster " + voters.cluster());
    }
    GroupReplica root = access.groups().root();
    if (!root.leading()) {
      String join = root.leaderAddress().flatMap(voters::joinOf).orElse("");
      throw new RpcException(ErrorCode.NOT_LEADER, "this server is not the leader of the root group", join);
    }
    return root;
  }

  /// Verifies the caller's proof of possession and returns its public key.
  private static PublicKey provenKey(JoinRequest request) {
    if (request.getPublicKey().size() > MAX_KEY_BYTES
        || request.getSecret().size() != SECRET_BYTES) {
      throw RequestMapper.invalid("the token secret or the P-256 public key has an invalid length");
    }
    try {
      byte[] encoded = request.getPublicKey().toByteArray();
      PublicKey key = KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(encoded));
      if (!(key instanceof ECPublicKey ec)
          || ec.getParams().getCurve().getField().getFieldSize() != CURVE_BITS) {
        throw RequestMapper.invalid("the public key is not a P-256 key");
      }
      Signature signature = Signature.getInstance("SHA256withECDSA");
      signature.initVerify(key);
      signature.update(PROOF_PREFIX.getBytes(StandardCharsets.US_ASCII));
      signature.update(request.getSecret().toByteArray());
      signature.update(encoded);
      if (!signature.verify(request.getProof().toByteArray())) {
        throw new RpcException(ErrorCode.TOKEN_REFUSED, "the proof of possession does not match the public key");
      }
      return key;
    } catch (GeneralSecurityException e) {
      throw RequestMapper.invalid("cannot parse the public key or the proof of possession");
    }
  }

  private static void checkHosts(JoinRequest request, Token token) {
    boolean fit =
        request.getHostsCount() <= MAX_HOSTS
            && request.getHostsList().stream().allMatch(CertificateAuthority::host);
    if (token.role().server() && !fit) {
      throw RequestMapper.invalid(
          "hosts must be at most " + MAX_HOSTS + " DNS names or IP addresses");
    }
  }

  /// Issues the certificate. Serial number and issue time are derived from the token row and the
  /// request, so a retry gets the same certificate.
  private JoinReply certify(GroupReplica root, Token token, PublicKey key, List<String> hosts) {
    try {
      CertificateAuthority authority = exchange.authority(root);
      PeerIdentity identity = new PeerIdentity(voters.cluster(), token.role(), token.name());
      CertificateAuthority.Issue issue =
          new CertificateAuthority.Issue(serial(token, key, hosts), issued(token));
      byte[] certificate = authority.issue(identity, key, hosts, issue).getEncoded();
      JoinReply.Builder reply = JoinReply.newBuilder();
      if (token.role() == Role.METADATA) {
        tellCluster(reply);
      }
      return reply
          .setCertificateChain(Pem.encode("CERTIFICATE", certificate))
          .setAuthority(Pem.encode("CERTIFICATE", authority.certificate().getEncoded()))
          .setName(token.name())
          .setRole(token.role().word())
          .setSite(token.place().site())
          .setRack(token.place().rack())
          .addAllMetadataServers(voters.addresses())
          .setServerTimeMillis(mutations.nowMillis())
          .build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign the certificate", e);
    }
  }

  /// Returns an issue time later than any revocation of this identity, so that it can rejoin.
  private Instant issued(Token token) {
    long asked = token.use().orElseThrow().atMillis();
    long revoked =
        token.role().server()
            ? access.rows().nodes().stream()
                .filter(it -> it.role() == token.role() && it.name().equals(token.name()))
                .mapToLong(Node::revokedAtMillis)
                .findFirst()
                .orElse(0)
            : access.rows().user(token.name()).map(User::revokedAtMillis).orElse(0L);
    return Revocations.issue(asked, revoked);
  }

  /// Adds the cluster configuration that a joining metadata server needs.
  private void tellCluster(JoinReply.Builder reply) {
    ClusterIdentity cluster =
        access
            .rows()
            .cluster()
            .orElseThrow(() -> new RpcException(ErrorCode.RETRY, "the cluster is still bootstrapping"));
    reply
        .setIncarnation(cluster.incarnation())
        .setDataGroups(cluster.dataGroups())
        .putAllSettings(voters.settings());
    for (Peer peer : voters.servers()) {
      reply.addServers(
          MetadataServerInfo.newBuilder()
              .setName(peer.name())
              .setAddress(peer.address())
              .setJoinAddress(peer.joinAddress()));
    }
  }

  private static byte[] serial(Token token, PublicKey key, List<String> hosts) {
    ByteArrayOutputStream question = new ByteArrayOutputStream();
    question.writeBytes(token.hash());
    question.writeBytes(key.getEncoded());
    question.writeBytes(String.join("\n", hosts).getBytes(StandardCharsets.UTF_8));
    return sha256(question.toByteArray());
  }

  static byte[] sha256(byte[] secret) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(secret);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support SHA-256", e);
    }
  }
}
