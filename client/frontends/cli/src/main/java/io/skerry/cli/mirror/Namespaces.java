package io.skerry.cli.mirror;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.mirror.MirrorPairing;
import java.io.IOException;

/// Handles the namespace operands of the mirror commands.
final class Namespaces {
  private Namespaces() {}

  /// Accepts `NAME` and `/NAME`.
  static String name(String operand) {
    String name = operand.replaceAll("^/|/$", "");
    if (name.isEmpty() || name.contains("/")) {
      throw CommandException.usage(
          "'" + operand + "' is not a namespace; a link covers a whole namespace");
    }
    return name;
  }

  static void createIfMissing(ClusterAdmin cluster, String name, Terminal terminal)
      throws IOException {
    if (MirrorPairing.createNamespaceIfMissing(cluster, name)) {
      terminal.note("created /" + name + ", which is private until it has roles");
    }
  }
}
