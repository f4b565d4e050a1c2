package io.skerry.csi;

import io.grpc.Status;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Secret;
import io.skerry.proto.types.TokenScope;
import java.util.List;

/// The credential of a controller: a workload address and a token that a binding with the
/// provisioner privilege accepts. It does not expire, and survives key rotations. Immutable.
public record DriverCredential(String address, String token) implements Secret {
  private static final String NAME = "controller";

  /// Creates a credential. Requires the admin role.
  ///
  /// @param user the account of the controller and of all its mounts; created if it is missing
  /// @param scope a namespace for dynamic volumes, or any directory for a static one
  public static DriverCredential create(ClusterAdmin cluster, String user, TokenScope scope)
      throws SkerryException {
    if (cluster.findUser(user).isEmpty()) {
      cluster.createUser(user, 0, List.of());
    }
    SigningKey key = SigningKey.create();
    CredentialStatus binding =
        cluster
            .credentials()
            .bindWorkload(
                user,
                "CSI controller",
                scope.with(TokenScope.Privilege.PROVISIONER),
                SigningKey.trust(key.subject(NAME), NAME).orElseThrow());
    return new DriverCredential(binding.workload().orElseThrow().address(), key.token(NAME, NAME));
  }

  /// Revokes the credentials that [#create] has returned for these arguments.
  public static void revokeAll(ClusterAdmin cluster, String user, TokenScope scope)
      throws SkerryException {
    List<String> parts = scope.with(TokenScope.Privilege.PROVISIONER).parts();
    for (CredentialStatus it : cluster.credentials().listAll(CredentialKind.WORKLOAD)) {
      if (it.user().equals(user) && it.scope().parts().equals(parts)) {
        cluster.credentials().revoke(CredentialKind.WORKLOAD, it.id());
      }
    }
  }

  /// Parses the result of [#text].
  static DriverCredential parse(String text) {
    String[] parts = SavedText.token(text).split(" ", -1);
    if (parts.length != 2) {
      throw Calls.error(
          Status.INVALID_ARGUMENT, "the credential is not the output of: skerry csi authorize");
    }
    return new DriverCredential(parts[0], parts[1]);
  }

  /// Returns one line, which is a secret.
  public String text() {
    return address + ' ' + token;
  }

  /// Omits the secret.
  @Override
  public String toString() {
    return "DriverCredential[" + address + ']';
  }
}
