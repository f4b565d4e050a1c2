package io.skerry.cli.admin.credential;

import io.skerry.proto.types.CredentialKind;
import picocli.CommandLine.Command;

/// Lists devices.
@Command(
    name = "list",
    header = "List a user's devices and signed-in browsers.",
    description = "With --all, the list includes gateways.",
    footer = {"  skerry device list", "  skerry --as admin device list --all --json"})
public final class DeviceList extends CredentialList {
  public DeviceList() {
    super(CredentialKind.DEVICE);
  }
}
