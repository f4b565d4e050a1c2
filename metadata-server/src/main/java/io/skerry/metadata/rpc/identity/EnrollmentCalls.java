package io.skerry.metadata.rpc.identity;

import com.google.protobuf.ByteString;
import io.skerry.daemon.tls.SecretFilePermissions;
import io.skerry.metadata.command.identity.Enroll;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.proto.rpc.EnrollReply;
import io.skerry.proto.rpc.EnrollRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.Sha256;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.security.EnrollmentSecret;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Issues join tokens to callers that know a role's enrollment secret (ADR 0043).
public final class EnrollmentCalls {
  private static final Logger LOG = LoggerFactory.getLogger(EnrollmentCalls.class);
  private static final Duration TOKEN_TTL = Duration.ofMinutes(10);

  private final HandlerDependencies shared;
  private final AdvertisedServers servers;
  private final Optional<Path> secrets;
  private final String site;

  /// @param secrets read for each request, so that secrets can be replaced without a restart
  /// @param site the site of enrolled servers, which must not choose their own
  public EnrollmentCalls(
      HandlerDependencies shared, AdvertisedServers servers, Optional<Path> secrets, String site) {
    this.shared = shared;
    this.servers = servers;
    this.secrets = secrets;
    this.site = site;
  }

  EnrollReply enroll(GroupReplica root, EnrollRequest request) {
    String name = request.getName();
    byte[] key = request.getPublicKey().toByteArray();
    byte[] mac = request.getMac().toByteArray();
    EnrollmentSecret secret =
        WireEnum.ROLE
            .find(request.getRole())
            .filter(EnrollmentSecret::supports)
            .flatMap(this::read)
            .filter(it -> MessageDigest.isEqual(it.requestMac(name, key), mac))
            .orElseThrow(() ->
                new RpcException(
                    ErrorCode.TOKEN_REFUSED,
                    "the enrollment secret is wrong, or the metadata server has none for this"
                        + " role"));
    if (!CertificateAuthority.isValidLabel(name)) {
      throw RpcException.invalid("a name may contain only a-z, 0-9 and '-'");
    }
    if (shared.calls().read(root, view -> view.scan(Peer.all(), 1)).isEmpty()) {
      throw RpcException.bootstrapping();
    }
    long now = shared.mutations().nowMillis();
    byte[] tokenSecret = secret.tokenSecret(mac);
    Token row =
        new Token(
            Sha256.of(tokenSecret),
            secret.role(),
            name,
            new Node.Location(site, name),
            now + TOKEN_TTL.toMillis(),
            Optional.empty(),
            shared.resolver().snapshot().keys().newestMacSecret().version());
    shared
        .mutations()
        .submitWithoutSession(root, Caller.SERVICE, new Enroll(row, Sha256.of(key), now));
    Audit.record(secret.role().label() + '/' + name, "Enroll", "done");
    String token = servers.joinToken(tokenSecret).text();
    return EnrollReply.newBuilder()
        .setToken(token)
        .setMac(ByteString.copyFrom(secret.replyMac(mac, token)))
        .build();
  }

  private Optional<EnrollmentSecret> read(Role role) {
    try {
      if (secrets.isEmpty()) {
        return Optional.empty();
      }
      Path file = secrets.get().resolve(role.label());
      if (SecretFilePermissions.isAccessibleToOthers(file)) {
        throw new IOException(
            file + " is accessible to other users; run: " + ShellCommand.of("chmod 600 %s", file));
      }
      return Optional.of(EnrollmentSecret.read(secrets.get(), role));
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.toString()).log("cannot use the enrollment secret");
      return Optional.empty();
    }
  }
}
