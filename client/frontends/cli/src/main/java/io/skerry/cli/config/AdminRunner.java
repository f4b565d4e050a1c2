package io.skerry.cli.config;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.ExitCode;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.List;

/// Connects and runs an administrative action. On a local cluster, suggests `--as admin` if the
/// default identity is denied permission.
public final class AdminRunner {
  /// An action that needs only the admin API.
  public interface Action {
    void run(ClusterAdmin cluster) throws IOException;
  }

  /// An action that also needs the file API.
  public interface ClientAction {
    void run(Skerry skerry) throws IOException;
  }

  private AdminRunner() {}

  public static int run(CommandContext context, Action action) throws IOException {
    return run(context, List.of(), skerry -> action.run(skerry.cluster()));
  }

  /// Runs the action on the cluster that any URIs in `paths` name, or else on the selected one.
  public static int run(CommandContext context, List<RemotePath> paths, ClientAction action)
      throws IOException {
    try (Skerry skerry = new Connections(context).open(paths)) {
      action.run(skerry);
      return ExitCode.DONE;
    } catch (SkerryException e) {
      boolean denied =
          e.errorCode() == ErrorCode.ROLE_REFUSED || e.errorCode() == ErrorCode.PERMISSION_DENIED;
      boolean explicitIdentity =
          context.globals().as().or(() -> context.variable("SKERRY_AS")).isPresent();
      if (denied && !explicitIdentity) {
        String hint =
            LocalClusterFile.of(context.processEnvironment()).isPresent()
                ? " (try: --as admin)"
                : "";
        throw e.withSuffix(hint);
      }
      throw e;
    }
  }
}
