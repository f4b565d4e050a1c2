package io.skerry.cli.admin.credential;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.client.admin.AccountChange;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.spi.Scopes;
import io.skerry.proto.types.TokenScope;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The options that describe and limit a new credential.
public final class CredentialOptions {
  @Option(names = "--note", paramLabel = "TEXT", description = "Description to show in listings.")
  private String note = "";

  @Option(names = "--read-only", description = "Allow only reads.")
  private boolean readOnly;

  @Option(
      names = "--path",
      paramLabel = "PATH",
      description = "Allow only this namespace or directory.")
  private Optional<String> path = Optional.empty();

  /// An action that creates a credential.
  public interface Action {
    void run(ClusterAdmin cluster, String note, TokenScope scope) throws IOException;
  }

  /// Returns whether any of the options was given.
  public boolean isPresent() {
    return readOnly || path.isPresent() || !note.isEmpty();
  }

  /// Like [#run(CommandContext, Action)], and then warns if the credential will not work at the
  /// primary of a mirror.
  public int run(CommandContext context, AccountChange change, Action action) throws IOException {
    return run(
        context,
        (cluster, text, scope) -> {
          List<String> warnings = cluster.credentials().mirrorWarnings(change.withScope(scope));
          action.run(cluster, text, scope);
          context.terminal().warn(warnings);
        });
  }

  /// Connects, resolves the path and runs the action.
  public int run(CommandContext context, Action action) throws IOException {
    Optional<RemotePath> directory = path.map(RemotePath::parse);
    String text = directory.map(RemotePath::path).orElse("/");
    return AdminRunner.run(
        context,
        directory.stream().toList(),
        skerry -> action.run(skerry.cluster(), note, Scopes.of(skerry.files(), text, readOnly)));
  }
}
