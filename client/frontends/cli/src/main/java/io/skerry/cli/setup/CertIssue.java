package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.NeedsLinux;
import io.skerry.cli.shell.Subcommand;
import io.skerry.provision.launch.MetadataTool;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Issues a certificate offline, to recover when expired certificates prevent creating a join
/// token.
@NeedsLinux
@Command(
    name = "issue",
    header = "Issue an administrator or metadata server certificate offline.",
    description =
        "Use this if the last administrator's certificate has expired, or if all metadata servers"
            + " were offline when theirs expired. All other users and servers rejoin with a new"
            + " token.",
    footer = {
      "  skerry cert issue --offline admin admin /tmp/renewed --master-key /safe/master.key \\",
      "         --from /var/lib/skerry/metadata/data"
    })
public final class CertIssue extends Subcommand {
  @Parameters(index = "0", paramLabel = "ROLE", description = "admin or metadata.")
  private String role = "";

  @Parameters(index = "1", paramLabel = "NAME", description = "Name of the user or server.")
  private String name = "";

  @Parameters(
      index = "2",
      paramLabel = "OUT_DIR",
      description = "New directory for the certificate, private key and CA certificate.")
  private String dir = "";

  @Option(
      names = "--from",
      paramLabel = "DIR",
      required = true,
      description = "Data directory of a stopped metadata server. It is not modified.")
  private String from = "";

  @Option(
      names = "--master-key",
      paramLabel = "FILE",
      required = true,
      description = "The cluster's master key file.")
  private String masterKey = "";

  @Option(
      names = "--offline",
      required = true,
      description =
          "Sign with the CA key stored in the --from directory, without contacting the cluster.")
  boolean offline;

  @Override
  public Integer call() throws IOException {
    if (!List.of("admin", "metadata").contains(role)) {
      throw CommandException.usage(
          "cert issue: ROLE must be admin or metadata; other roles rejoin with a new token");
    }
    new MetadataTool(context().serverJvm())
        .issueCertificate(
            new MetadataTool.CertificateRequest(role, name, context().normalizedPath(dir)),
            context().normalizedPath(masterKey),
            context().normalizedPath(from),
            this::printLine);
    printLine("wrote " + dir + "; replace the expired credentials with these files");
    return ExitCode.DONE;
  }
}
