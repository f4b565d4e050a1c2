package io.skerry.cli.config;

import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;

/// A command that consists of one administrative action. Commands that validate their arguments
/// before connecting call [AdminRunner] directly instead.
public abstract class AdminCommand extends Subcommand {
  @Override
  public final Integer call() throws IOException {
    return AdminRunner.run(context(), this::run);
  }

  /// Performs the action and prints its result.
  protected abstract void run(ClusterAdmin cluster) throws IOException;
}
