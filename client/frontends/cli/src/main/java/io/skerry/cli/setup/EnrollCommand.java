package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.NeedsLinux;
import io.skerry.cli.shell.Subcommand;
import io.skerry.daemon.config.SharedKeys;
import io.skerry.proto.types.Role;
import io.skerry.provision.join.Deployment;
import io.skerry.provision.join.Enrollment;
import io.skerry.provision.join.RegisteredIdentity;
import io.skerry.provision.join.ServerEnrollment;
import io.skerry.provision.launch.MetadataTool;
import io.skerry.transport.security.EnrollmentSecret;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The unattended form of `init` and `join`, which containers run before each start.
@NeedsLinux
@Command(
    name = "enroll",
    header = "Create or join a cluster unattended, with a reusable secret.",
    description = {
      "For a server, prepares DIR for skerry server and keeps any identity that it contains. The"
          + " first metadata server creates the cluster once all other metadata servers and storage"
          + " nodes are running this command on empty directories. Servers use the default ports,"
          + " and their status ports listen on all interfaces.",
      "For admin and gateway, adds a new identity to your configuration file.",
      "Waits for the cluster for 15 minutes, or for --timeout."
    },
    footer = {
      "  skerry enroll metadata --host m1 --metadata m1,m2,m3 --storage s1,s2,s3",
      "  skerry enroll storage --host s4 --metadata m1,m2,m3 --set scrub.interval=14d",
      "  skerry enroll admin --metadata m1,m2,m3"
    })
public final class EnrollCommand extends Subcommand {
  private static final int TIMEOUT_SECONDS = 900;
  private static final int INIT_TIMEOUT_SECONDS = 300;

  @Parameters(paramLabel = "ROLE", description = "metadata, storage, worker, gateway or admin.")
  private String roleName = "";

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description = "Permanent host name of this server. Its first label is the server's name.")
  private String host = "";

  @Option(
      names = "--metadata",
      paramLabel = "HOST",
      split = ",",
      required = true,
      description = "All metadata servers, in the same order everywhere.")
  private List<String> metadata = List.of();

  @Option(
      names = "--storage",
      paramLabel = "HOST",
      split = ",",
      description = "All storage nodes. Required for metadata servers.")
  private List<String> storage = List.of();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Server directory (default: /var/lib/skerry).")
  private String directory = "/var/lib/skerry";

  @Option(
      names = "--secrets",
      paramLabel = "DIR",
      description =
          "Contains the secret in a file named ROLE; for a metadata server, those of all roles and"
              + " master.key (default: /etc/skerry/secrets).")
  private String secrets = "/etc/skerry/secrets";

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Server configuration value; repeatable. Other keys return to their defaults.")
  private Map<String, String> settings = Map.of();

  @Override
  public Integer call() throws IOException {
    Role role =
        Role.parse(roleName)
            .filter(EnrollmentSecret::supports)
            .orElseThrow(() ->
                CommandException.usage("ROLE must be metadata, storage, worker, gateway or admin"));
    Deployment deployment =
        new Deployment(
            metadata.stream().map(it -> Enrollment.address(Role.METADATA, it)).toList(),
            storage.stream().map(it -> Enrollment.address(Role.STORAGE, it)).toList(),
            context().normalizedPath(secrets),
            context().globals().site().orElse(SharedKeys.DEFAULT_SITE));
    var enrollment =
        new Enrollment(
            deployment,
            Duration.ofSeconds(context().globals().timeoutSeconds().orElse(TIMEOUT_SECONDS)),
            reason -> context().terminal().note("waiting for the cluster: " + reason));
    printLine(
        "enrolled as "
            + (role.isServer() ? enrollServer(enrollment, role) : enrollClient(enrollment, role)));
    return ExitCode.DONE;
  }

  private String enrollClient(Enrollment enrollment, Role role) throws IOException {
    if (!host.isEmpty() || !settings.isEmpty()) {
      throw CommandException.usage("--host and --set apply only to servers");
    }
    RegisteredIdentity identity = enrollment.enrollClient(role, context().processEnvironment());
    JoinCommand.printOtherDefault(context().terminal(), identity);
    return identity.name();
  }

  private String enrollServer(Enrollment enrollment, Role role) throws IOException {
    if (host.isEmpty()) {
      throw CommandException.usage("a server requires --host");
    }
    if (role == Role.METADATA && storage.isEmpty()) {
      throw CommandException.usage("a metadata server requires --storage");
    }
    var server =
        new ServerEnrollment.Server(
            role,
            host.split("[.]", 2)[0],
            Enrollment.address(role, host),
            context().normalizedPath(directory),
            settings);
    return enrollment.enrollServer(server, this::createCluster);
  }

  private void createCluster(Path spec) throws IOException {
    printLine(
        "created cluster "
            + new MetadataTool(context().serverJvm()).initialize(spec, INIT_TIMEOUT_SECONDS));
  }
}
