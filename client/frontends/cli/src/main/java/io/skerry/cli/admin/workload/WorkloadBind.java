package io.skerry.cli.admin.workload;

import io.skerry.cli.admin.credential.CredentialOptions;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.AccountChange;
import io.skerry.client.admin.WorkloadTrust;
import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.WorkloadClaims;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates a workload binding and prints the settings for its workload.
@Command(
    name = "bind",
    header = "Let the holders of an OIDC token act as a user. Requires an administrator.",
    description =
        "Tests the issuer, and prints the settings for the workload, which contain no secret. The"
            + " binding is revoked together with the device on which this command runs.",
    footer = {
      "  kubectl get --raw /openid/v1/jwks > jwks.json",
      "  skerry --as admin workload bind etl --path /data --jwks jwks.json \\",
      "    --issuer https://kubernetes.default.svc.cluster.local \\",
      "    --subject system:serviceaccount:analytics:spark",
      "  skerry --as admin workload bind ci --read-only \\",
      "    --issuer https://token.actions.githubusercontent.com \\",
      "    --subject repo:acme/app:ref:refs/heads/main"
    })
final class WorkloadBind extends Subcommand {
  private static final int MAX_FILE_BYTES = 32 << 10;

  @Parameters(paramLabel = "USER", description = "The user that the workload acts as.")
  private String user = "";

  @Option(names = "--issuer", required = true, paramLabel = "URL", description = "The iss claim.")
  private String issuer = "";

  @Option(
      names = "--subject",
      required = true,
      paramLabel = "TEXT",
      description = "The exact sub claim.")
  private String subject = "";

  @Option(
      names = "--audience",
      paramLabel = "TEXT",
      description = "The aud claim (default: skerry:CLUSTER).")
  private String audience = "";

  @Option(
      names = "--jwks",
      paramLabel = "FILE",
      description = "The issuer's public keys, if the metadata servers cannot fetch them.")
  private Optional<String> jwks = Optional.empty();

  @Option(
      names = "--ca-file",
      paramLabel = "FILE",
      description = "The CA of the issuer's TLS certificate, if it is private.")
  private Optional<String> caFile = Optional.empty();

  @Mixin private final CredentialOptions options = new CredentialOptions();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    var trust =
        new WorkloadTrust(new WorkloadClaims(issuer, audience, subject), read(jwks), read(caFile));
    return options.run(
        context(),
        AccountChange.Kind.BIND_WORKLOAD.of(user),
        (cluster, note, scope) ->
            WorkloadSettings.print(
                terminal(),
                cluster,
                cluster.credentials().bindWorkload(user, note, scope, trust),
                json));
  }

  private String read(Optional<String> file) throws IOException {
    if (file.isEmpty()) {
      return "";
    }
    String text = SavedText.read(context().localPath(file.get()));
    if (text.isEmpty() || text.length() > MAX_FILE_BYTES) {
      throw CommandException.usage(file.get() + " is empty or larger than 32 KiB");
    }
    return text;
  }
}
