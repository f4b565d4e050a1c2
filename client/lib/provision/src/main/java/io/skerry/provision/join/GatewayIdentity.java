package io.skerry.provision.join;

import io.skerry.client.Skerry;
import io.skerry.client.auth.IdentityFiles;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Gateway;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.provision.NodeFiles;
import io.skerry.provision.ProvisionException;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Finds the identity with which an S3 gateway or a shared console runs. A gateway never serves as
/// an administrator.
public final class GatewayIdentity {
  /// The name of the gateways that are set up automatically.
  public static final String NAME = "gateway";

  /// The subdirectory of an identity that was issued automatically.
  public static final String DIRECTORY = "identity";

  private static final Duration TOKEN_TTL = Duration.ofMinutes(10);

  private GatewayIdentity() {}

  /// Returns `caller` if it is a gateway. For an administrator, returns the identity that is stored
  /// in `dir/identity`, after issuing a new one if that is missing, expired or revoked.
  ///
  /// @throws ProvisionException if the caller has another role
  /// @throws SkerryException if the cluster does not issue the identity
  public static ClientConfig obtain(ClientConfig caller, Path dir) throws IOException {
    Optional<Role> role =
        PeerIdentity.of(caller.tls().chain().getFirst())
            .filter(_ -> caller.login().isEmpty())
            .map(PeerIdentity::role);
    if (role.equals(Optional.of(Role.GATEWAY))) {
      return caller;
    }
    if (!role.equals(Optional.of(Role.ADMIN))) {
      throw ProvisionException.of(
          "only an administrator or a gateway can serve other users; pass --as admin, or"
              + " join with a token"
              + " from: skerry token create gateway NAME");
    }
    Path files = dir.resolve(DIRECTORY);
    Optional<ClientConfig> stored = read(caller, files).filter(GatewayIdentity::isAccepted);
    if (stored.isPresent()) {
      return stored.get();
    }
    try (Skerry admin = Skerry.connect(caller)) {
      String token = admin.cluster().createJoinToken(Role.GATEWAY, NAME, "", "", TOKEN_TTL);
      // The key is written last, so that an interrupted attempt leaves no mismatched pair.
      Files.deleteIfExists(IdentityFiles.in(files).key());
      NodeFiles.writeIdentity(files, JoinClient.join(token, List.of(), caller.callTimeout()));
    }
    return read(caller, files)
        .orElseThrow(() -> ProvisionException.of(files + ": the new identity is not valid"));
  }

  private static Optional<ClientConfig> read(ClientConfig admin, Path dir) {
    IdentityFiles files = IdentityFiles.in(dir);
    try {
      MutualTls tls = files.read();
      tls.chain().getFirst().checkValidity();
      return Optional.of(
              ClientConfig.of(admin.cluster(), admin.servers(), tls)
                  .withIdentityFiles(files)
                  .withLeaderHints(admin.leaderHints())
                  .withSite(admin.site())
                  .withCallTimeout(admin.callTimeout()))
          .filter(_ -> admin.tls().trust().trusts(tls.chain()));
    } catch (SkerryException | GeneralSecurityException e) {
      return Optional.empty();
    }
  }

  /// Assumes that it is while the cluster is unavailable.
  private static boolean isAccepted(ClientConfig gateway) {
    try (Skerry skerry = Skerry.connect(gateway)) {
      var _ = skerry.files().extension(Gateway.class).findBucket("probe");
      return true;
    } catch (SkerryException e) {
      return e.errorCode() != ErrorCode.UNAUTHENTICATED;
    }
  }
}
