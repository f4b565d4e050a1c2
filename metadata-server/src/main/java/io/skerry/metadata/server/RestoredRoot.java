package io.skerry.metadata.server;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.rollback.LogGap;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.model.withdrawal.WithdrawalMark;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyWrap;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.FormatLevel;
import io.skerry.transport.net.HostPort;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Produces the rows that a restore adds to the root group: the new metadata servers, a gap for the
/// withdrawals since the backup, and a new MAC secret that invalidates all earlier capabilities,
/// receipts and read handles.
final class RestoredRoot {
  private final InitSpec spec;
  private final KeyRing keys;
  private final SecureRandom random;
  private final Map<Secret.Kind, Secret> newest = new TreeMap<>();
  private final Map<String, Peer> peers = new TreeMap<>();
  private final Set<String> removed = new TreeSet<>();
  private boolean adminKnown;
  private boolean logged;
  private WithdrawalPosition head = WithdrawalPosition.START;
  private Rollback review = Rollback.NONE;

  RestoredRoot(InitSpec spec, KeyRing keys, SecureRandom random) {
    this.spec = spec;
    this.keys = keys;
    this.random = random;
  }

  /// Collects what is needed from one root group row of the backup.
  void observe(Row row) throws StartRefusedException {
    switch (row) {
      case ClusterIdentity cluster -> {
        Replicas.requireFormat(cluster.formatLevel());
        logged = cluster.formatLevel() >= FormatLevel.RELEASE_0_2;
      }
      case WithdrawalMark mark when mark.name().equals(WithdrawalMark.HEAD) ->
          head = mark.position();
      // No copy of the log can supply what the backup itself lacked.
      case Rollback old when old.needsReview() ->
          review =
              review.withGap(LogGap.unrecorded("the backup was taken before a review had ended"));
      case Secret secret -> newest.put(secret.kind(), secret); // in ascending version order
      case Peer peer -> {
        if (!peer.isMember()) {
          removed.add(peer.name());
        }
        peers.put(peer.name(), peer.withState(Peer.State.REMOVED));
      }
      case User user -> adminKnown |= user.name().equals(spec.admin().name());
      case ProviderAccount account when account.user().equals(spec.admin().name()) ->
          throw new StartRefusedException(
              RefusalCode.REQUEST_INVALID,
              new Subject(Subject.Kind.USER, account.user()),
              account.user() + " depends on the identity provider; specify a local administrator");
      default -> {
        // Other rows are irrelevant here.
      }
    }
  }

  /// Returns the rows to write after those of the backup.
  ///
  /// @throws StartRefusedException if the requested administrator is not a user in the backup
  List<Row> additionalRows() throws StartRefusedException {
    if (!adminKnown) {
      throw new StartRefusedException(
          RefusalCode.REQUEST_INVALID,
          new Subject(Subject.Kind.USER, spec.admin().name()),
          "the backup has no user \""
              + spec.admin().name()
              + "\"; specify an existing user as administrator");
    }
    // The old servers may still be running. They remain REMOVED, which revokes their certificates.
    for (InitSpec.Server server : spec.metadata()) {
      if (removed.contains(server.node())) {
        throw new StartRefusedException(
            RefusalCode.REQUEST_INVALID,
            Subject.metadataServer(server.node()),
            "metadata server \""
                + server.node()
                + "\" was removed from the cluster and its certificate revoked; choose another"
                + " name");
      }
      String address = new HostPort(server.host(), server.port()).toString();
      peers.put(
          server.node(),
          new Peer(
              server.node(),
              new Node.Location(server.site(), server.rack()),
              address,
              new HostPort(server.host(), server.joinPort()).toString(),
              Peer.State.SERVING));
    }
    List<Row> rows = new ArrayList<>(peers.values());
    rows.add(review.withGap(gap()));
    Secret previous = newest.get(Secret.Kind.MAC);
    if (previous == null) {
      throw new StartRefusedException(
          RefusalCode.OFFLINE_COMMAND_FAILED,
          Subject.CLUSTER,
          "the backup has no MAC secret; its cluster was never bootstrapped");
    }
    byte[] fresh = keys.activeMasterKey(List.of(previous)).wrap(KeyWrap.newKey(random));
    rows.add(new Secret(Secret.Kind.MAC, previous.version() + 1, fresh));
    return rows;
  }

  private LogGap gap() {
    return logged
        ? LogGap.after(head, "no store has supplied the withdrawals since the restored backup")
        : LogGap.unrecorded("the restored backup is older than the withdrawal log");
  }

  /// Returns the cluster's CA, which a restore preserves.
  CertificateAuthority ca() throws GeneralSecurityException {
    Secret key = newest.get(Secret.Kind.CA_KEY);
    Secret certificate = newest.get(Secret.Kind.CA_CERTIFICATE);
    if (key == null || certificate == null) {
      throw new GeneralSecurityException("the CA key or certificate is missing");
    }
    return keys.ca(key, certificate);
  }
}
