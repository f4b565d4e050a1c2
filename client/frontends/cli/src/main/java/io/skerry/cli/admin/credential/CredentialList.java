package io.skerry.cli.admin.credential;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.Credentials;
import io.skerry.proto.types.CredentialKind;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Base of the commands that list one kind of credential.
public abstract class CredentialList extends Subcommand {
  private final CredentialKind kind;

  @Parameters(
      arity = "0..1",
      paramLabel = "USER",
      description =
          "Owner (default: the current user). Only administrators can specify another user.")
  private String user = "";

  @Option(names = "--all", description = "List those of all users. Requires an administrator.")
  private boolean all;

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  protected CredentialList(CredentialKind kind) {
    this.kind = kind;
  }

  @Override
  public final Integer call() throws IOException {
    if (all && !user.isEmpty()) {
      throw CommandException.usage("specify either a user or --all");
    }
    return AdminRunner.run(context(), cluster -> print(list(cluster.credentials())));
  }

  private List<CredentialStatus> list(Credentials credentials) throws IOException {
    List<CredentialStatus> found = new ArrayList<>();
    // To a user, a signed-in browser is another device.
    for (CredentialKind it :
        kind == CredentialKind.DEVICE ? List.of(kind, CredentialKind.SESSION) : List.of(kind)) {
      found.addAll(all ? credentials.listAll(it) : credentials.list(it, user));
    }
    return found;
  }

  private void print(List<CredentialStatus> credentials) throws IOException {
    if (json) {
      terminal().json(credentials);
      return;
    }
    boolean devices = kind == CredentialKind.DEVICE;
    String detail = devices ? "ROLE" : kind == CredentialKind.WORKLOAD ? "SUBJECT" : "EXPIRES";
    Table table = new Table("ID", "USER", "CREATED", "LAST ACTIVE", detail, "SCOPE", "NOTE");
    for (CredentialStatus it : credentials) {
      table.row(
          it.id(),
          it.user(),
          it.created(),
          lastActive(it.lastActive()),
          devices ? it.role() : it.workload().map(w -> w.claims().subject()).orElse(expiry(it)),
          scope(it),
          (it.note() + remark(it)).strip());
    }
    table.print(terminal());
  }

  private static String scope(CredentialStatus credential) {
    return credential.scope().describe()
        + credential
            .mirroredNamespaces()
            .map(it -> " (mirrored: " + String.join(", ", it) + ')')
            .orElse("");
  }

  private static String remark(CredentialStatus credential) {
    if (credential.kind() == CredentialKind.SESSION) {
      return " (browser)";
    }
    return credential.kind() == CredentialKind.DEVICE && credential.current()
        ? " (this device)"
        : "";
  }

  /// Formats the last activity of a credential or a user.
  public static String lastActive(Optional<Instant> time) {
    return time.map(it -> it.truncatedTo(ChronoUnit.MINUTES).toString()).orElse("-");
  }

  /// Formats the expiry of a credential.
  public static String expiry(CredentialStatus credential) {
    return credential.expires().map(Instant::toString).orElse("never");
  }
}
