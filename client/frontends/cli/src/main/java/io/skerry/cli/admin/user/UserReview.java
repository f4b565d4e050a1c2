package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.NamespaceRole;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Shows who has access after a restore, and ends the review.
@Command(
    name = "review",
    header = "Check who has access after a restore or a rollback, and admit all users again.",
    description =
        "If withdrawals of access may have been lost, only administrators are admitted. This"
            + " command shows the users, credentials and roles. Remove what must not be there, run"
            + " it again and confirm.",
    footer = {"  skerry --as admin user review", "  skerry --as admin user review --yes"})
public final class UserReview extends AdminCommand {
  @Option(
      names = {"-y", "--yes"},
      description = "End the review without asking.")
  private boolean yes;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<CredentialStatus> credentials = new ArrayList<>();
    for (CredentialKind kind : CredentialKind.values()) {
      credentials.addAll(cluster.credentials().listAll(kind));
    }
    UserList.print(cluster.users(), terminal());
    printCredentials(credentials);
    printRoles(cluster.namespaces());
    Optional<HealthProblem> problem =
        cluster.health().problems().stream()
            .filter(it -> it.code() == ProblemCode.ACCOUNTS_UNREVIEWED)
            .findFirst();
    if (problem.isEmpty()) {
      terminal().note("no review is needed; all users have their access");
      return;
    }
    terminal().note(problem.get().description());
    if (!yes) {
      terminal()
          .note(
              "first repeat what was withdrawn after the backup; also check skerry share list,"
                  + " skerry sso show and skerry mirror list");
      if (!terminal().isInteractive()) {
        throw CommandException.of("only administrators have access; end the review with --yes");
      }
      terminal().confirm("Everybody above gets this access again.");
    }
    cluster.rollbacks().endReview();
    printLine("ended the review; all users have their access again");
  }

  private void printCredentials(List<CredentialStatus> credentials) {
    Table table = new Table("USER", "CREDENTIAL", "ID", "ROLE", "CREATED", "NOTE");
    credentials.stream()
        .sorted(Comparator.comparing(CredentialStatus::user))
        .forEach(it ->
            table.row(it.user(), it.kind().noun(), it.id(), it.role(), it.created(), it.note()));
    printLine("");
    table.print(terminal());
  }

  private void printRoles(List<NamespaceStatus> namespaces) {
    Table table = new Table("NAMESPACE", "GRANTEE", "ROLE");
    for (NamespaceStatus namespace : namespaces) {
      String path = "/" + namespace.name();
      table.row(path, "user:" + namespace.owner(), NamespaceRole.OWNER);
      namespace.roles().forEach((grantee, role) -> table.row(path, grantee, role));
    }
    printLine("");
    table.print(terminal());
  }
}
