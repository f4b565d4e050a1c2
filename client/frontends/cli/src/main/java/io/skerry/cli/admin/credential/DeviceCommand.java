package io.skerry.cli.admin.credential;

import picocli.CommandLine.Command;

/// Parent of the device commands.
@Command(
    name = "device",
    header = "List and revoke a user's machines and signed-in browsers.",
    subcommands = {DeviceList.class, DeviceRevoke.class},
    footerHeading = "%nExamples:%n",
    footer = {"  skerry device list", "  skerry device revoke 9b1c44e07a3d52f8"})
public final class DeviceCommand {}
