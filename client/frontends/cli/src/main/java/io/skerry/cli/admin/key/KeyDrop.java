package io.skerry.cli.admin.key;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.DeleteConfirmation;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.MasterKeyStatus;
import io.skerry.transport.security.KeyStoreText;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Removes retired master keys from a key store.
@Command(
    name = "drop",
    header = "Remove retired keys from a master key file.",
    description =
        "Restoring a backup requires the master key that was active when it was created, so the"
            + " command asks first while such a backup is retained. skerry key erase becomes final"
            + " only when every copy of the retired keys is destroyed.",
    footer = {"  skerry --as admin key drop master.key"})
public final class KeyDrop extends Subcommand {
  @Parameters(paramLabel = "FILE", description = "The master key file of a metadata server.")
  private String file = "";

  @Mixin private final DeleteConfirmation confirmation = new DeleteConfirmation();

  @Override
  public Integer call() throws IOException {
    KeyStoreFile store = new KeyStoreFile(context().localFile(file));
    KeyStoreText text = store.read();
    return AdminRunner.run(context(), cluster -> drop(cluster, store, text));
  }

  private void drop(ClusterAdmin cluster, KeyStoreFile store, KeyStoreText text)
      throws IOException {
    MasterKeyStatus master = cluster.keys().master();
    if (!master.laggingServers().isEmpty()) {
      MasterKeyStatus.Server server = master.laggingServers().getFirst();
      throw CommandException.of(
          "metadata server %s may still need a retired master key to restart; %s"
              .formatted(
                  server.name(), server.up() ? "try again in a moment" : "start it and try again"));
    }
    List<String> names = text.entries().stream().map(KeyStoreText.Entry::name).toList();
    int activeIndex = names.indexOf(master.name());
    if (activeIndex < 0) {
      throw CommandException.of(
          "%s does not contain the active master key %s".formatted(store.path(), master.name()));
    }
    if (activeIndex == 0) {
      printLine(
          "%s contains no retired master keys; %s is active"
              .formatted(store.path(), master.name()));
      return;
    }
    List<String> dependent =
        cluster.backups().list().stream()
            .filter(it -> master.since().filter(since -> !it.created().isAfter(since)).isPresent())
            .map(it -> Long.toString(it.id()))
            .toList();
    if (!dependent.isEmpty()) {
      confirmation.require(
          terminal(),
          "drop",
          "the retired master keys from %s, without which backup%s %s cannot be restored"
              .formatted(
                  store.path(), dependent.size() == 1 ? "" : "s", String.join(", ", dependent)));
    }
    // Keep the keys after the active one: they are staged for the next rotation.
    store.write(new KeyStoreText(text.entries().subList(activeIndex, names.size())));
    names.subList(0, activeIndex).forEach(name -> printLine("dropped master key " + name));
    master
        .since()
        .ifPresent(since ->
            printLine("backups created before " + since + " still require the dropped keys"));
  }
}
