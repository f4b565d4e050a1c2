package io.skerry.cli.admin.key;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.transport.security.KeyStoreText;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Adds a master key to a key store.
@Command(
    name = "add",
    header = "Add a key to a master key file without activating it.",
    description = {
      "Metadata servers reload this file (masterKey in conf/metadata.yaml) automatically. Once all"
          + " of them have the new key, and you have saved a copy, activate it with skerry key"
          + " rotate --master.",
      "With --transit, the file only refers to an existing key in a HashiCorp Vault or OpenBao"
          + " Transit engine. A missing file is then created, for use with skerry init --master-key"
          + " FILE."
    },
    footer = {
      "  skerry key add master.key",
      "  skerry key add master.key --transit https://vault.example.org:8200 \\",
      "         --token-file /var/lib/skerry/keys/vault-token"
    })
public final class KeyAdd extends Subcommand {
  private static final int KEY_BYTES = 32;

  @Parameters(paramLabel = "FILE", description = "The master key file of a metadata server.")
  private String file = "";

  @Option(
      names = "--transit",
      paramLabel = "URL",
      description = "URL of the Vault or OpenBao server.")
  private String address = "";

  @Option(
      names = "--mount",
      paramLabel = "PATH",
      description = "Mount path of the Transit engine (default: transit).")
  private String mount = "transit";

  @Option(
      names = "--key",
      paramLabel = "NAME",
      description = "Name of the Transit key (default: skerry).")
  private String key = "skerry";

  @Option(
      names = "--vault-namespace",
      paramLabel = "NAME",
      description = "Vault namespace of the Transit engine.")
  private String namespace = "";

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "File containing the Vault token. Must exist on every metadata server.")
  private String tokenFile = "";

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description =
          "CA certificates for verifying the Vault server (default: the Java trust store).")
  private String caFile = "";

  @Override
  public Integer call() throws IOException {
    KeyStoreText.Entry entry = address.isEmpty() ? generateKey() : transitKey();
    KeyStoreFile store = new KeyStoreFile(context().localFile(file));
    if (!address.isEmpty() && !Files.exists(store.path())) {
      store.write(new KeyStoreText(List.of(entry)));
      printLine("created " + store.path() + " with master key " + entry.name());
      return ExitCode.DONE;
    }
    KeyStoreText text = store.read();
    if (text.entries().stream().anyMatch(existing -> existing.name().equals(entry.name()))) {
      throw CommandException.of(store.path() + " already contains master key " + entry.name());
    }
    store.write(text.with(entry));
    printLine("added master key " + entry.name());
    printLine("next: copy " + store.path() + " to the same path on every metadata server and");
    printLine("over your saved copy outside the cluster, then run:");
    printLine("  skerry key rotate --master --saved-key COPY");
    return ExitCode.DONE;
  }

  private static KeyStoreText.Entry generateKey() {
    byte[] material = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(material);
    return new KeyStoreText.Local(material);
  }

  private KeyStoreText.Entry transitKey() {
    if (tokenFile.isEmpty()) {
      throw CommandException.usage("--transit requires --token-file FILE");
    }
    try {
      return new KeyStoreText.Transit(
          address.endsWith("/") ? address.substring(0, address.length() - 1) : address,
          mount,
          key,
          namespace,
          context().normalizedPath(tokenFile).toString(),
          caFile.isEmpty() ? "" : context().normalizedPath(caFile).toString());
    } catch (IllegalArgumentException e) {
      throw CommandException.usage("--transit: " + e.getMessage());
    }
  }
}
