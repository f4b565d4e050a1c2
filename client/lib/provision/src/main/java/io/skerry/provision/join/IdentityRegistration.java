package io.skerry.provision.join;

import io.skerry.client.Skerry;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.ClientConfigFile;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.types.Role;
import io.skerry.provision.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Adds identities to the user's configuration file.
final class IdentityRegistration {
  private static final Duration LEARN_TIMEOUT = Duration.ofSeconds(5);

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
    RegisteredIdentity registered =
        register(environment, new Entry(identity.cluster(), servers, identity.name(), dir));
    if (identity.role() == Role.USER) {
      learnPartners(dir, servers);
    }
    return registered;
  }

  /// Teaches the device the mirror partners, which it needs before a disaster. Other requests would
  /// miss a link that has just been created.
  private static void learnPartners(Path dir, List<String> servers) {
    try (Skerry client =
        Skerry.connect(ClientConfig.ofIdentity(dir, servers).withCallTimeout(LEARN_TIMEOUT))) {
      var _ = client.cluster().partners().locateNamespaces();
    } catch (SkerryException e) {
      // The first command reports that, or learns them.
    }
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
