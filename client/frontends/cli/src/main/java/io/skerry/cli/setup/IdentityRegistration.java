package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandContext;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.config.ClientConfigFile;
import io.skerry.localcluster.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;

/// Adds identities to the user's configuration file.
final class IdentityRegistration {
  /// An identity and the cluster that issued it.
  record Entry(String cluster, List<String> servers, String identity, Path files) {}

  private IdentityRegistration() {}

  /// Stores and registers a new identity, and returns the path of the configuration file.
  static Path install(CommandContext context, JoinedIdentity identity, List<String> servers)
      throws IOException {
    Path config = ClientConfigFile.of(context.processEnvironment()).path().toAbsolutePath();
    Path dir =
        config.resolveSibling("identities").resolve(identity.cluster()).resolve(identity.name());
    NodeFiles.writeIdentity(dir, identity);
    register(context, new Entry(identity.cluster(), servers, identity.name(), dir));
    return config;
  }

  static void register(CommandContext context, Entry entry) throws IOException {
    ClientConfigFile file = ClientConfigFile.of(context.processEnvironment());
    Path dir = file.path().toAbsolutePath().getParent();
    if (dir != null) {
      Files.createDirectories(dir);
    }
    String text =
        file.renderWith(entry.cluster(), entry.servers(), entry.identity(), entry.files());
    Path temporary = file.path().resolveSibling(file.path().getFileName() + ".new");
    Files.writeString(temporary, text);
    Files.move(
        temporary,
        file.path(),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
    Optional<String> otherDefault = file.defaultProfile().filter(it -> !it.equals(entry.cluster()));
    if (otherDefault.isPresent()) {
      context
          .terminal()
          .line(
              "the default cluster is still %s; pass --cluster %s, or change \"default\" in %s"
                  .formatted(otherDefault.get(), entry.cluster(), file.path()));
    }
  }
}
