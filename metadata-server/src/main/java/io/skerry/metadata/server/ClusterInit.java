package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.keys.Secret.Kind;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyServiceException;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.security.KeyWrap;
import io.skerry.metadata.security.MasterKey;
import io.skerry.metadata.security.SecretFiles;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.PresentedCredential;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// Creates a new cluster: the master key, the CA, a directory for each initial metadata server and
/// the administrator's certificate. Never overwrites existing files.
final class ClusterInit {
  private static final String BOOTSTRAP = "conf/bootstrap.bin";

  private final SecureRandom random = new SecureRandom();
  private final InstantSource clock;
  private final ServerDirectories dirs;

  ClusterInit(InstantSource clock) {
    this.clock = clock;
    this.dirs = new ServerDirectories(random, clock);
  }

  /// Identifies the created cluster.
  record Result(String cluster, long incarnation) {}

  /// @throws StartRefusedException if the specification is invalid or a target file already exists
  Result run(InitSpec spec) throws StartRefusedException {
    String cluster = spec.cluster().orElseGet(this::newClusterName);
    long incarnation = dirs.newIncarnation();
    List<MetadataConfig> configs =
        ServerDirectories.configs(
            spec,
            new ServerDirectories.Cluster(
                cluster, incarnation, spec.dataGroups(), Optional.of(BOOTSTRAP)));
    ServerDirectories.refuseExisting(spec);
    try {
      MasterKey master =
          spec.existingMasterKey()
              ? KeyStore.open(spec.masterKey()).newest()
              : masterKey(spec.masterKey());
      CertificateAuthority ca = CertificateAuthority.create(cluster, clock.instant());
      PeerIdentity admin = new PeerIdentity(cluster, Role.ADMIN, spec.admin().name());
      String id = Credential.initialDeviceId(incarnation);
      var device = new PresentedCredential(CredentialKind.DEVICE, id, TokenScope.FULL);
      String adminKeyHash =
          dirs.writeIdentity(spec.admin().directory(), admin, ca, List.of(), Optional.of(device));
      BootstrapMaterial material =
          new BootstrapMaterial(
              cluster,
              incarnation,
              spec.dataGroups(),
              secrets(master, ca),
              spec.admin().name(),
              adminKeyHash);
      for (int i = 0; i < configs.size(); i++) {
        InitSpec.Server server = spec.metadata().get(i);
        SecretFiles.create(server.directory().resolve(BOOTSTRAP), material.encoded());
        dirs.writeServer(server, configs.get(i), ca);
      }
      return new Result(cluster, incarnation);
    } catch (KeyServiceException e) {
      throw new StartRefusedException(
          RefusalCode.KEY_SERVICE_UNAVAILABLE, Subject.CLUSTER, String.valueOf(e.getMessage()), e);
    } catch (IOException | GeneralSecurityException e) {
      throw new StartRefusedException(
          RefusalCode.OFFLINE_COMMAND_FAILED,
          Subject.CLUSTER,
          "cannot create the cluster: " + e,
          e);
    }
  }

  /// Generates a master key, unless an existing key store refers to an external key service.
  private MasterKey masterKey(Path file) throws IOException, StartRefusedException {
    if (!Files.exists(file)) {
      return KeyStore.create(file, random).newest();
    }
    KeyStore store = KeyStore.open(file);
    if (!store.isRemote()) {
      throw new StartRefusedException(
          RefusalCode.OUTPUT_REFUSED,
          Subject.localPath(file),
          file + " already exists; refusing to overwrite it");
    }
    return store.newest();
  }

  private String newClusterName() {
    return "skerry-%08x".formatted(random.nextInt());
  }

  private List<Secret> secrets(MasterKey master, CertificateAuthority ca)
      throws GeneralSecurityException {
    return List.of(
        new Secret(Kind.CA_KEY, 1, master.wrap(ca.encodedKey())),
        new Secret(Kind.CA_CERTIFICATE, 1, ca.certificate().getEncoded()),
        new Secret(Kind.MAC, 1, master.wrap(KeyWrap.newKey(random))));
  }
}
