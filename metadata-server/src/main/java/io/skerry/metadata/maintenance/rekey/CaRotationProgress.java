package io.skerry.metadata.maintenance.rekey;

import io.skerry.metadata.command.keys.RetireCa;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.account.IssuedCredential;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.security.CaCertificates;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.TrustBundle;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Determines on the root group leader who has moved to the newest CA, and retires the previous CA
/// when its overlap has ended (ADR 0038).
public record CaRotationProgress(
    GroupReplica root, RootGroupSnapshot rows, HeartbeatTracker heartbeats) {
  private static final Logger LOG = LoggerFactory.getLogger(CaRotationProgress.class);

  /// A server that has not confirmed the latest step of a rotation.
  public record PendingServer(Role role, String name, boolean up) {
    public String principal() {
      return role.label() + '/' + name;
    }
  }

  public List<PendingServer> pendingServers() {
    Optional<String> id = rows.keys().trust().filter(it -> it.version() > 1).map(TrustBundle::id);
    return Stream.concat(
            heartbeats.voters().stream()
                .map(it -> new PendingServer(Role.METADATA, it.name(), heartbeats.isRunning(it))),
            rows.topology().nodes().stream()
                .map(it -> new PendingServer(it.role(), it.name(), it.up())))
        .filter(it -> id.isPresent() && !heartbeats.hasReportedTrust(it.principal(), id.get()))
        .toList();
  }

  /// Returns whether a CA was retired and the node has not confirmed that to this leader.
  public boolean mayBeLockedOut(Node node) {
    String principal = node.role().label() + '/' + node.name();
    return rows.keys().caRetirementMillis() == 0
        && rows.keys()
            .trust()
            .filter(it -> it.version() > 1 && !heartbeats.hasReportedTrust(principal, it.id()))
            .isPresent();
  }

  /// Returns the users, mirror identities and gateways that have no certificate from the new CA
  /// yet.
  public List<String> pendingUsers() {
    if (rows.keys().caRetirementMillis() == 0) {
      return List.of();
    }
    Set<String> moved =
        issued(IssuedCredential.Kind.CERTIFICATE)
            .map(IssuedCredential::principal)
            .collect(Collectors.toSet());
    Stream<String> gateways =
        rows.credentials().gateways().stream()
            .map(it -> Role.GATEWAY.label() + '/' + it.name())
            .distinct()
            .filter(principal -> !moved.contains(principal));
    Stream<String> accounts =
        Stream.concat(rows.accounts().users().stream(), rows.accounts().mirrorIdentities().stream())
            .filter(user -> roles(user).anyMatch(role -> isAdmitted(role, user.name())))
            .filter(user ->
                roles(user).noneMatch(role -> moved.contains(role.label() + '/' + user.name())))
            .map(User::name);
    return Stream.concat(accounts, gateways).toList();
  }

  private static Stream<Role> roles(User user) {
    return user.isMirror()
        ? Stream.of(Role.MIRROR)
        : Stream.of(Role.USER, Role.OPERATOR, Role.ADMIN);
  }

  /// Returns whether an identity was never revoked or has joined since.
  private boolean isAdmitted(Role role, String name) {
    long revokedAtMillis = rows.revokedAtMillis(role, name);
    var rejoin = IssuedCredential.rejoin(role.label() + '/' + name, revokedAtMillis, 0).key();
    return revokedAtMillis == 0 || root.readApplied(view -> view.get(rejoin)).isPresent();
  }

  private Stream<IssuedCredential> issued(IssuedCredential.Kind kind) {
    return root.readApplied(view -> view.scanAll(IssuedCredential.of(kind))).stream();
  }

  /// Returns whom an automatic retirement would lock out.
  private List<String> blockers() {
    List<String> blockers = new ArrayList<>();
    pendingServers().forEach(it -> blockers.add(it.principal()));
    if (issued(IssuedCredential.Kind.CERTIFICATE)
        .filter(it -> it.principal().startsWith(Role.ADMIN.label() + '/'))
        .noneMatch(it -> isAdmitted(Role.ADMIN, it.name()))) {
      blockers.add("all administrators");
    }
    return blockers;
  }

  private boolean isDue(long nowMillis) {
    return rows.keys().caRetirementMillis() != 0 && rows.keys().caRetirementMillis() <= nowMillis;
  }

  /// Returns the command that ends this rotation.
  public RetireCa retirement(long nowMillis) {
    return new RetireCa(
        CaCertificates.of(rows.keys().caCertificate().orElseThrow()).withoutPrevious().row(),
        nowMillis);
  }

  /// Does nothing unless this server leads the root group.
  public void retireIfDue(long nowMillis)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (root.isLeader() && isDue(nowMillis) && blockers().isEmpty()) {
      ServiceCommands.submit(root, retirement(nowMillis));
      LOG.atInfo().log("previous CA retired");
    }
  }

  /// Reports a retirement that is overdue.
  public Optional<HealthProblem> problem(long nowMillis) {
    List<String> blockers = isDue(nowMillis) ? blockers() : List.of();
    return blockers.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new HealthProblem(
                ProblemCode.CA_RETIREMENT_BLOCKED,
                Subject.of(Subject.Kind.CERTIFICATE_AUTHORITY),
                "the previous CA is still trusted, because retiring it would lock out "
                    + String.join(", ", blockers),
                "it is retired as soon as they have new certificates",
                "start the servers and let them write their TLS files, run any command as an"
                    + " administrator, or run: skerry key retire --ca --force"));
  }

  /// Describes a rotation in progress.
  public static Optional<HealthNotice> activity(RootGroupSnapshot rows) {
    return rows.keys().caRetirementMillis() == 0
        ? Optional.empty()
        : Optional.of(
            new HealthNotice(
                NoticeCode.CA_ROTATION,
                Subject.of(Subject.Kind.CERTIFICATE_AUTHORITY),
                "the CA is being rotated: the overlap ends at %s; see skerry key list"
                    .formatted(
                        Instant.ofEpochMilli(rows.keys().caRetirementMillis())
                            .truncatedTo(ChronoUnit.SECONDS))));
  }
}
