package io.skerry.cli.admin;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.ExitCode;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.List;

/// Runs administration commands and adds to a refusal what the user can do about it.
public final class AsAdmin {
  /// What to do.
  public interface Action {
    void run(ClusterAdmin cluster) throws IOException;
  }

  /// What to do with files, too.
  interface ClientAction {
    void run(Skerry skerry) throws IOException;
  }

  private AsAdmin() {}

  public static int run(CommandContext shell, Action action) throws IOException {
    return run(shell, List.of(), skerry -> action.run(skerry.cluster()));
  }

  /// @param paths may name the cluster
  static int run(CommandContext shell, List<RemotePath> paths, ClientAction action)
      throws IOException {
    try (Skerry skerry = new Connections(shell).open(paths)) {
      action.run(skerry);
      return ExitCode.DONE;
    } catch (SkerryException e) {
      boolean refused =
          e.errorCode() == ErrorCode.ROLE_REFUSED || e.errorCode() == ErrorCode.PERMISSION_DENIED;
      boolean chosen = shell.globals().as().or(() -> shell.variable("SKERRY_AS")).isPresent();
      if (refused && !chosen) {
        String where =
            LocalClusterFile.of(shell.surroundings()).isPresent() ? " (try: --as admin)" : "";
        throw new SkerryException(e.errorCode(), e.path(), e.getMessage() + where, e);
      }
      throw e;
    }
  }
}
