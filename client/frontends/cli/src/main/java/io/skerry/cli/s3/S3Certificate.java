package io.skerry.cli.s3;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.S3GatewayAddress;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;

/// Saves the gateway's self-signed certificate for S3 clients.
@Command(
    name = "certificate",
    header = "Save the S3 gateway's self-signed certificate, and print the file's path.",
    description =
        "The file is the ca_bundle of the profiles from skerry s3 key create. Run this command"
            + " again if the gateway has a new certificate, as after a restore.",
    footer = {
      "  skerry s3 certificate",
      "  aws configure set ca_bundle \"$(skerry s3 certificate)\" --profile skerry",
      "  restic --cacert \"$(skerry s3 certificate)\" snapshots"
    })
final class S3Certificate extends Subcommand {
  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context(),
        List.of(),
        skerry ->
            printLine(
                save(context(), skerry.cluster())
                    .orElseThrow(() ->
                        CommandException.of(
                            "no gateway has published a self-signed certificate; if clients need"
                                + " one, ask an administrator"))
                    .toString()));
  }

  /// Returns the file, if the gateway has published a certificate. The path depends only on the
  /// endpoint, so that a new certificate reaches the existing profiles.
  static Optional<Path> save(CommandContext context, ClusterAdmin cluster) throws IOException {
    Optional<S3GatewayAddress> gateway =
        cluster.credentials().s3Gateway().filter(it -> it.certificate().isPresent());
    if (gateway.isEmpty()) {
      return Optional.empty();
    }
    Path directory = context.stateDirectory().resolve("s3-certificates").toAbsolutePath();
    PrivateFiles.createDirectories(directory);
    Path file = directory.resolve(gateway.get().endpoint().replaceAll("[^\\w.]+", "-") + ".pem");
    DurableFiles.replace(file, gateway.get().certificate().orElseThrow(), FileProtection.READABLE);
    return Optional.of(file);
  }
}
