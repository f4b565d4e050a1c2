package io.skerry.metadata.server;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Secret;
import io.skerry.metadata.model.User;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyWrap;
import io.skerry.transport.net.HostPort;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// What group 0 of a restored cluster has besides the rows of its backup: other metadata servers,
/// and a new secret, without which no capability, receipt or read handle of before counts. Learns
/// from the backup's rows what it needs for that.
final class RestoredRoot {
  private final InitSpec spec;
  private final KeyRing keys;
  private final SecureRandom random;
  private final Map<Secret.Kind, Secret> newest = new TreeMap<>();
  private final Map<String, Peer> peers = new TreeMap<>();
  private final Set<String> removed = new TreeSet<>();
  private boolean adminKnown;

  RestoredRoot(InitSpec spec, KeyRing keys, SecureRandom random) {
    this.spec = spec;
    this.keys = keys;
    this.random = random;
  }

  /// Looks at a row of the backup.
  void see(Row row) throws StartRefusedException {
    switch (row) {
      case ClusterIdentity cluster -> Replicas.requireFormat(cluster.formatLevel());
      case Secret secret -> newest.put(secret.kind(), secret); // versions come in their order
      case Peer peer -> {
        if (!peer.present()) {
          removed.add(peer.name());
        }
        peers.put(peer.name(), peer.in(Peer.State.REMOVED));
      }
      case User user -> adminKnown |= user.name().equals(spec.admin().name());
      default -> {
        // nothing to learn
      }
    }
  }

  /// The rows that come behind those of the backup.
  ///
  /// @throws StartRefusedException if the administrator who shall have a certificate is no user
  List<Row> rows() throws StartRefusedException {
    if (!adminKnown) {
      throw new StartRefusedException(
          "the backup knows no user \""
              + spec.admin().name()
              + "\", who could administer the cluster");
    }
    // The old servers may still run somewhere: their certificates count no more.
    for (InitSpec.Server server : spec.metadata()) {
      if (removed.contains(server.node())) {
        throw new StartRefusedException(
            "a metadata server \""
                + server.node()
                + "\" was removed from the cluster, and its certificate with it; choose another"
                + " name");
      }
      String address = new HostPort(server.host(), server.port()).toString();
      peers.put(
          server.node(),
          new Peer(
              server.node(),
              new Node.Place(server.site(), server.rack()),
              address,
              new HostPort(server.host(), server.joinPort()).toString(),
              Peer.State.SERVING));
    }
    List<Row> rows = new ArrayList<>(peers.values());
    Secret former = newest.get(Secret.Kind.MAC);
    if (former == null) {
      throw new StartRefusedException(
          "the backup has no secret for permissions; it is of no cluster that ran");
    }
    byte[] fresh = keys.master(List.of(former)).wrap(KeyWrap.newKey(random));
    rows.add(new Secret(Secret.Kind.MAC, former.version() + 1, fresh));
    return rows;
  }

  /// The cluster's certificate authority, which is still the same.
  CertificateAuthority authority() throws GeneralSecurityException {
    Secret key = newest.get(Secret.Kind.AUTHORITY_KEY);
    Secret certificate = newest.get(Secret.Kind.AUTHORITY_CERTIFICATE);
    if (key == null || certificate == null) {
      throw new GeneralSecurityException("it is not there");
    }
    return keys.authority(key, certificate);
  }
}
