package io.skerry.cli.admin.credential;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Revokes a device.
@Command(
    name = "revoke",
    header = "Revoke one device or browser, such as a lost laptop. Takes effect within a minute.",
    description =
        "Also revokes everything that was created from it: tokens, keys, links, unused invitations,"
            + " and the user's devices and browsers with all that these created. The device that"
            + " runs the command and those of other users keep working.",
    footer = {"  skerry device revoke 9b1c44e07a3d52f8"})
public final class DeviceRevoke extends CredentialRevoke {
  private static final String CONSEQUENCE =
      "This is the device in use, which will lose access with all devices, keys and tokens that"
          + " were created from it";

  @Option(names = "--yes", description = "Do not ask before revoking the device in use.")
  private boolean yes;

  public DeviceRevoke() {
    super(CredentialKind.DEVICE);
  }

  /// An administrator is not asked, because the server refuses.
  @Override
  protected void confirm(ClusterAdmin cluster, String credential) throws IOException {
    if (yes
        || cluster.credentials().list(CredentialKind.DEVICE, "").stream()
            .noneMatch(
                it -> it.current() && it.id().equals(credential) && it.role() != Role.ADMIN)) {
      return;
    }
    if (!terminal().isInteractive()) {
      throw CommandException.of(CONSEQUENCE + "; confirm with --yes");
    }
    terminal().confirm(CONSEQUENCE + ".");
  }
}
