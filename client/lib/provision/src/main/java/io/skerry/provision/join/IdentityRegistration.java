package io.skerry.provision.join;

import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.config.ClientConfigFile;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.provision.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Adds identities to the user's configuration file.
final class IdentityRegistration {
  /// An identity and the cluster that issued it.
  record Entry(String cluster, List<String> servers, String identity, Path files) {}

  private IdentityRegistration() {}

  /// Stores and registers a new identity.
  static RegisteredIdentity install(
      ProcessEnvironment environment, JoinedIdentity identity, List<String> servers)
      throws IOException {
    Path config = ClientConfigFile.of(environment).path().toAbsolutePath();
    Path dir =
        config.resolveSibling("identities").resolve(identity.cluster()).resolve(identity.name());
    NodeFiles.writeIdentity(dir, identity);
    return register(environment, new Entry(identity.cluster(), servers, identity.name(), dir));
  }

  static RegisteredIdentity register(ProcessEnvironment environment, Entry entry)
      throws IOException {
    ClientConfigFile file = ClientConfigFile.of(environment);
    Path dir = file.path().toAbsolutePath().getParent();
    if (dir != null) {
      Files.createDirectories(dir);
    }
    String text =
        file.renderWith(entry.cluster(), entry.servers(), entry.identity(), entry.files());
    DurableFiles.replace(file.path(), text, FileProtection.READABLE);
    return new RegisteredIdentity(
        entry.cluster(),
        entry.identity(),
        file.path(),
        file.defaultProfile().filter(it -> !it.equals(entry.cluster())));
  }
}
