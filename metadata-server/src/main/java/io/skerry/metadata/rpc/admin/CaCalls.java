package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.command.keys.RotateCa;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.rekey.CaRotationProgress;
import io.skerry.metadata.maintenance.rekey.CaRotationProgress.PendingServer;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.account.IssuedCredential;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.CaInfo;
import io.skerry.proto.rpc.IssuedCredentialsInfo;
import io.skerry.proto.rpc.KeyServiceGrpc;
import io.skerry.proto.rpc.RetireCaRequest;
import io.skerry.proto.rpc.RotateCaRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.TrustBundle;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Starts, describes and ends rotations of the certificate authority (ADR 0038).
final class CaCalls {
  private static final Duration MAX_OVERLAP = Duration.ofDays(365);

  /// The new CA must be valid at once for peers whose clocks are behind.
  private static final Duration BACKDATE = Duration.ofDays(1);

  private static final int MAX_SOURCES = 100;

  private final RequestResolver resolver;
  private final Mutations mutations;
  private final KeyRing keys;
  private final HeartbeatTracker heartbeats;

  /// Kept for retries, because generating a key can take longer than a client's attempt.
  private Optional<CertificateAuthority> prepared = Optional.empty();

  CaCalls(HandlerDependencies shared, HeartbeatTracker heartbeats) {
    this.resolver = shared.resolver();
    this.mutations = shared.mutations();
    this.keys = shared.keys();
    this.heartbeats = heartbeats;
  }

  void bindTo(ServiceBuilder service) {
    service
        .unary(KeyServiceGrpc.getRotateCaMethod(), this::rotate)
        .unary(KeyServiceGrpc.getRetireCaMethod(), this::retire);
  }

  synchronized CaInfo rotate(RotateCaRequest request) {
    return Audit.recordChange(
        "RotateCa " + request.getOverlapSeconds() + "s",
        () -> {
          Caller caller = resolver.authorization().requireAdmin();
          RequestMapper.request(request.getId());
          Duration overlap = Duration.ofSeconds(request.getOverlapSeconds());
          if (overlap.isNegative() || overlap.compareTo(MAX_OVERLAP) > 0) {
            throw RpcException.invalid("the overlap must be between 0 and 365 days");
          }
          RootGroupSnapshot rows = progress().rows();
          CertificateAuthority next = successor(rows);
          WrappedKey key =
              new WrappedKey(
                  rows.keys().masterVersion(),
                  keys.activeMasterKey(rows.keys().macSecrets()).wrap(next.encodedKey()));
          long retireAtMillis = mutations.nowMillis() + overlap.toMillis();
          mutations.submit(
              resolver.root(),
              caller,
              request.getId(),
              new RotateCa(caller, key, next.certificates().row(), retireAtMillis));
          prepared = Optional.empty();
          return describe();
        });
  }

  private CertificateAuthority successor(RootGroupSnapshot rows) {
    try {
      CertificateAuthority current =
          keys.ca(rows.keys().caKey().orElseThrow(), rows.keys().caCertificate().orElseThrow());
      if (current.trust().isRotating()) {
        return current; // the command is either a retry or will be rejected
      }
      if (prepared.filter(it -> it.trust().mayReplace(current.trust())).isEmpty()) {
        Instant validFrom = Instant.ofEpochMilli(mutations.nowMillis()).minus(BACKDATE);
        prepared = Optional.of(current.successor(rows.clusterId(), validFrom));
      }
      return prepared.orElseThrow();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot create a CA", e);
    }
  }

  private CaInfo retire(RetireCaRequest request) {
    return Audit.recordChange(
        request.getForce() ? "RetireCa force" : "RetireCa",
        () -> {
          Caller caller = resolver.authorization().requireAdmin();
          CaRotationProgress progress = progress();
          if (progress.rows().keys().caRetirementMillis() != 0) {
            requireNoLockout(progress, request.getForce());
            mutations.submit(
                progress.root(),
                caller,
                request.getId(),
                progress.retirement(mutations.nowMillis()));
          }
          return describe();
        });
  }

  private static void requireNoLockout(CaRotationProgress progress, boolean force) {
    List<String> behind = new ArrayList<>();
    for (PendingServer server : progress.pendingServers()) {
      if (server.role() == Role.METADATA && server.up()) {
        // Not even by force: the quorum may depend on it.
        throw new RpcException(
            ErrorCode.NOT_PERMITTED,
            "metadata server %s has no certificate from the new CA yet; check its log, or stop it"
                .formatted(server.name()));
      }
      behind.add(server.principal());
    }
    if (!progress
        .rows()
        .keys()
        .trust()
        .orElseThrow()
        .isCurrent(PeerCertificate.CURRENT.get().chain().leaf())) {
      behind.add(CurrentCall.identity().principal());
    }
    if (!force && !behind.isEmpty()) {
      throw new RpcException(
          ErrorCode.NOT_PERMITTED,
          "retiring the previous CA would lock out "
              + String.join(", ", behind)
              + "; they must connect with writable certificate files first, or use --force");
    }
  }

  private CaRotationProgress progress() {
    return new CaRotationProgress(resolver.root(), resolver.linearizableSnapshot(), heartbeats);
  }

  CaInfo describe() {
    var _ = resolver.authorization().requireAdminOrOperator();
    CaRotationProgress progress = progress();
    TrustBundle trust = progress.rows().keys().trust().orElseThrow();
    List<PendingServer> servers = progress.pendingServers();
    CaInfo.Builder info =
        CaInfo.newBuilder()
            .setVersion(trust.version())
            .setFingerprint(JoinToken.fingerprint(trust.newest()))
            .setRetiresAtMillis(progress.rows().keys().caRetirementMillis())
            .addAllPendingServers(servers.stream().map(PendingServer::principal).toList())
            .setDistributing(servers.stream().anyMatch(PendingServer::up))
            .addAllPendingUsers(progress.pendingUsers());
    progress.root().readApplied(view -> view.scanAll(IssuedCredential.all())).stream()
        .filter(row -> row.kind() != IssuedCredential.Kind.REJOIN)
        .collect(
            Collectors.groupingBy(IssuedCredential::principal, TreeMap::new, Collectors.toList()))
        .forEach((principal, rows) -> info.addIssued(summarize(principal, rows)));
    return info.build();
  }

  private static IssuedCredentialsInfo summarize(String principal, List<IssuedCredential> rows) {
    Set<String> certificates = new HashSet<>();
    Set<String> tokens = new HashSet<>();
    for (IssuedCredential row : rows) {
      (row.kind() == IssuedCredential.Kind.CERTIFICATE ? certificates : tokens).add(row.id());
    }
    return IssuedCredentialsInfo.newBuilder()
        .setPrincipal(principal)
        .setCertificates(certificates.size())
        .setTokens(tokens.size())
        .addAllSources(
            rows.stream().map(IssuedCredential::source).distinct().limit(MAX_SOURCES).toList())
        .build();
  }
}
