package io.skerry.cli.admin.credential;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.CredentialRevocation;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.Credentials;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.types.TokenScope;
import java.io.IOException;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Base of the commands that revoke one kind of credential.
public abstract class CredentialRevoke extends AdminCommand {
  private final CredentialKind kind;

  @Parameters(
      paramLabel = "ID",
      description = "ID from the listing. Administrators can also revoke those of other users.")
  private String id = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  protected CredentialRevoke(CredentialKind kind) {
    this.kind = kind;
  }

  @Override
  protected final void run(ClusterAdmin cluster) throws IOException {
    confirm(cluster, id);
    CredentialRevocation result = revoke(cluster.credentials());
    terminal().warn(result.mirrorWarnings());
    if (json) {
      terminal().json(result);
      return;
    }
    printLine("revoked " + id);
    for (CredentialStatus created : result.revoked()) {
      if (!created.id().equals(id)) {
        printLine("revoked " + describe(created));
      }
    }
    for (String holder : result.invitations()) {
      printLine("cancelled the join token for " + holder);
    }
    for (CredentialStatus device : result.invitedDevices()) {
      terminal()
          .note(
              describe(device)
                  + " joined by its invitation and remains valid"
                  + (device.current()
                      ? ", because you are using it"
                      : "; revoke it too if you do not know it"));
    }
    for (CredentialStatus it : result.revoked()) {
      if (it.scope().privilege() == TokenScope.Privilege.PROVISIONER) {
        terminal()
            .error(
                "warning: the volumes that this CSI driver attached stay accessible; if it"
                    + " was compromised, also run: "
                    + ShellCommand.of("skerry user revoke %s", it.user()));
      }
    }
    if (result.revoked().stream().anyMatch(it -> it.role() == Role.GATEWAY)) {
      terminal()
          .error(
              "warning: if this gateway was compromised, also revoke the S3 keys, browser sessions"
                  + " and links that were used through it; they still work at other gateways");
    }
  }

  private CredentialRevocation revoke(Credentials credentials) throws IOException {
    try {
      return credentials.revoke(kind, id);
    } catch (SkerryException e) {
      if (kind == CredentialKind.DEVICE && e.errorCode() == ErrorCode.NOT_FOUND) {
        return credentials.revoke(CredentialKind.SESSION, id); // listed with the devices
      }
      throw e;
    }
  }

  /// Throws unless the revocation may go ahead.
  protected void confirm(ClusterAdmin cluster, String credential) throws IOException {}

  private static String describe(CredentialStatus it) {
    String note = it.note().isEmpty() ? "" : " (" + it.note() + ')';
    return it.kind().noun() + ' ' + it.id() + " of " + it.user() + note;
  }
}
