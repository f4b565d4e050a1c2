package io.skerry.cli.s3;

import io.skerry.cli.admin.credential.CredentialOptions;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.AccountChange;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.NewS3Key;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates an S3 key and prints it as an AWS profile.
@Command(
    name = "create",
    header = "Create an S3 key and print it as an AWS profile.",
    description =
        "The key has the permissions of its user, unless it is limited. Its secret is shown only"
            + " once. It is revoked together with the device on which this command runs.",
    footer = {
      "  skerry s3 key create >> ~/.aws/config",
      "  skerry s3 key create --path /s3/backups --note restic --json",
      "  skerry --as admin s3 key create carol --read-only --ttl 90d"
    })
public final class S3KeyCreate extends Subcommand {
  private static final Duration MAX_TTL = Duration.ofDays(3_650);

  private record Result(
      String accessKeyId,
      String secretAccessKey,
      Optional<String> endpoint,
      Optional<Path> certificate,
      CredentialStatus status) {}

  @Parameters(
      arity = "0..1",
      paramLabel = "USER",
      description =
          "Owner (default: the current user). Only administrators can specify another user.")
  private String user = "";

  @Option(names = "--ttl", paramLabel = "DURATION", description = "Lifetime (default: unlimited).")
  private Optional<String> lifetime = Optional.empty();

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description = "Name of the AWS profile (default: skerry).")
  private String profile = "skerry";

  @Mixin private final CredentialOptions options = new CredentialOptions();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    if (!profile.matches("[\\w.-]+")) {
      throw CommandException.usage("--profile may contain only letters, digits, '.', '_' and '-'");
    }
    Duration ttl = lifetime.map(Quantity::parseDuration).orElse(Duration.ZERO);
    if (lifetime.isPresent() && (ttl.toMinutes() < 1 || ttl.compareTo(MAX_TTL) > 0)) {
      throw CommandException.usage(
          "--ttl must be between 1m and " + Quantity.formatDuration(MAX_TTL));
    }
    return options.run(
        context(),
        AccountChange.Kind.CREATE_S3_KEY.of(user),
        (cluster, note, scope) -> {
          // First, because a failure after the creation would lose the secret.
          Optional<Path> certificate = S3Certificate.save(context(), cluster);
          print(cluster.credentials().createS3Key(user, note, ttl, scope), certificate);
        });
  }

  private void print(NewS3Key key, Optional<Path> certificate) throws IOException {
    if (key.endpoint().isEmpty()) {
      terminal()
          .error(
              "warning: no gateway has started yet, so the endpoint is unknown; see: skerry s3"
                  + " serve --help");
    }
    if (json) {
      terminal()
          .json(
              new Result(
                  key.accessKeyId(),
                  key.secretAccessKey(),
                  key.endpoint(),
                  certificate,
                  key.status()));
      return;
    }
    terminal()
        .note(
            "add this profile to ~/.aws/config, then run: "
                + ShellCommand.of("aws --profile %s s3 ls", profile));
    key.awsProfile(profile).lines().forEach(this::printLine);
    certificate.ifPresent(it -> printLine("ca_bundle = " + it));
  }
}
