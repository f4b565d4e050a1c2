package io.skerry.metadata.server;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.command.identity.ProviderAccounts;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyServiceException;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.store.Directories;
import io.skerry.metadata.store.StoreFailedException;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Role;
import io.skerry.transport.net.HostPort;
import io.skerry.transport.security.PeerIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;

/// Issues a certificate without a running cluster, for use when the certificates needed to request
/// one have expired (ADR 0006). This grants no extra privilege: a server's data and the master key
/// already give access to the CA key.
///
/// @param role `admin` or `metadata`
/// @param dir output directory for the key, the certificate and the CA certificate
public record OfflineCertificateIssuer(String role, String name, Path dir) {
  /// Issues the certificate in the current process.
  ///
  /// @throws IOException with a one-line user-facing message, on failure
  public void write(Path masterKey, Path dataDir) throws IOException {
    try {
      run(masterKey, dataDir, InstantSource.system());
    } catch (StartRefusedException e) {
      throw new IOException(e.line(), e);
    }
  }

  /// @param dataDir the data directory of a stopped metadata server
  /// @throws StartRefusedException if the certificate could not be issued
  void run(Path masterKey, Path dataDir, InstantSource clock) throws StartRefusedException {
    if (Files.exists(dir) || dir.startsWith(dataDir)) {
      throw new StartRefusedException(
          RefusalCode.OUTPUT_REFUSED,
          Subject.localPath(dir),
          dir + ": specify a new directory outside " + dataDir);
    }
    try {
      KeyRing keys = new KeyRing(KeyStore.open(masterKey));
      QuorumLossRecovery.withRoot(
          dataDir, Directories.parent(dir), root -> issue(root, keys, clock));
    } catch (IOException | KeyServiceException | StoreFailedException e) {
      throw new StartRefusedException(
          RefusalCode.OFFLINE_COMMAND_FAILED,
          Subject.CLUSTER,
          "no certificate was written: " + e,
          e);
    }
  }

  private void issue(StateReader root, KeyRing keys, InstantSource clock)
      throws IOException, StartRefusedException {
    String cluster =
        root.get(ClusterIdentity.singletonKey())
            .orElseThrow(() ->
                new StartRefusedException(
                    RefusalCode.OFFLINE_COMMAND_FAILED,
                    Subject.CLUSTER,
                    "this server has no root group data"))
            .cluster();
    Secret key = newest(root, Secret.Kind.CA_KEY);
    if (!keys.canUnwrap(newest(root, Secret.Kind.MAC).wrapped())) {
      throw new StartRefusedException(
          RefusalCode.MASTER_KEY_WRONG,
          Subject.CLUSTER,
          "the master key does not belong to cluster " + cluster);
    }
    boolean admin = role.equals(Role.ADMIN.label());
    List<String> hosts = admin ? adminHosts(root) : serverHosts(root);
    PeerIdentity identity = new PeerIdentity(cluster, admin ? Role.ADMIN : Role.METADATA, name);
    try {
      CertificateAuthority ca = keys.ca(key, newest(root, Secret.Kind.CA_CERTIFICATE));
      new ServerDirectories(new SecureRandom(), clock).writeIdentity(dir, identity, ca, hosts);
    } catch (GeneralSecurityException e) {
      throw new StartRefusedException(
          RefusalCode.OFFLINE_COMMAND_FAILED,
          Subject.CLUSTER,
          "cannot load the cluster's CA: " + e.getMessage(),
          e);
    }
  }

  private static Secret newest(StateReader root, Secret.Kind kind) {
    return root.scan(Secret.of(kind), Integer.MAX_VALUE).getLast();
  }

  /// Checks that the user exists. Returns no hosts, because user certificates have none.
  private List<String> adminHosts(StateReader root) throws StartRefusedException {
    if (root.get(User.key(name)).isEmpty()) {
      throw new StartRefusedException(
          RefusalCode.REQUEST_INVALID,
          new Subject(Subject.Kind.USER, name),
          "the cluster has no user \"" + name + '"');
    }
    if (ProviderAccounts.of(root, name).isPresent()) {
      throw new StartRefusedException(
          RefusalCode.REQUEST_INVALID,
          new Subject(Subject.Kind.USER, name),
          name + " depends on the identity provider; specify a local user");
    }
    return List.of();
  }

  /// Returns the hosts for the server's certificate.
  private List<String> serverHosts(StateReader root) throws StartRefusedException {
    return root.scan(Peer.all(), Integer.MAX_VALUE).stream()
        .filter(peer -> peer.name().equals(name) && peer.isMember())
        .map(peer -> List.of(HostPort.parse(peer.address()).host()))
        .findFirst()
        .orElseThrow(() ->
            new StartRefusedException(
                RefusalCode.REQUEST_INVALID,
                Subject.metadataServer(name),
                "the cluster has no metadata server \"" + name + '"'));
  }
}
