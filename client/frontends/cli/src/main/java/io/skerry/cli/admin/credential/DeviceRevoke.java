package io.skerry.cli.admin.credential;

import io.skerry.proto.types.CredentialKind;
import picocli.CommandLine.Command;

/// Revokes a device.
@Command(
    name = "revoke",
    header = "Revoke one device, such as a lost laptop. Takes effect within a minute.",
    description =
        "Also revokes the access tokens, S3 keys and unused join tokens that were created from"
            + " it. Other devices keep working.",
    footer = {"  skerry device revoke 9b1c44e07a3d52f8"})
public final class DeviceRevoke extends CredentialRevoke {
  public DeviceRevoke() {
    super(CredentialKind.DEVICE);
  }
}
