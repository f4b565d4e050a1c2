package io.skerry.cli.admin.key;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Terminal;
import io.skerry.transport.security.KeyStoreText;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Adds a master key to a key store.
@Command(
    name = "add",
    header = "Add a new master key to a master key file. It is not used yet.",
    description = {
      "Metadata servers read their file (masterKey in conf/metadata.yaml) again by themselves."
          + " When",
      "all of them have the new key: skerry key rotate --master. With --transit the key stays in a",
      "Transit engine of HashiCorp Vault or OpenBao, where you have made it; the file then says",
      "where that is, and is made if there is none: for skerry init --master-key FILE."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry key add master.key",
      "  skerry key add master.key --transit https://vault.example.org:8200 \\",
      "         --token-file /var/lib/skerry/keys/vault-token"
    })
public final class KeyAdd implements Callable<Integer> {
  private static final int KEY_BYTES = 32;

  @Parameters(paramLabel = "FILE", description = "The master key file of a metadata server.")
  private String file = "";

  @Option(names = "--transit", paramLabel = "URL", description = "Address of the key service.")
  private String address = "";

  @Option(names = "--mount", paramLabel = "PATH", description = "Of the engine (transit).")
  private String mount = "transit";

  @Option(names = "--key", paramLabel = "NAME", description = "Of the key there (skerry).")
  private String key = "skerry";

  @Option(names = "--vault-namespace", paramLabel = "NAME", description = "Of the service.")
  private String namespace = "";

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "With the token to show, on every metadata server.")
  private String token = "";

  @Option(
      names = "--authority",
      paramLabel = "FILE",
      description = "Certificates that the service's is checked by (default: those of Java).")
  private String authority = "";

  private final CommandContext shell;

  public KeyAdd(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    KeyStoreText.Entry entry = address.isEmpty() ? drawn() : kept();
    KeyStoreFile store = new KeyStoreFile(shell.local(file));
    if (!address.isEmpty() && !Files.exists(store.path())) {
      store.write(new KeyStoreText(List.of(entry)));
      shell.terminal().line("made " + store.path() + " with master key " + entry.name());
      return ExitCode.DONE;
    }
    KeyStoreText text = store.read();
    if (text.entries().stream().anyMatch(known -> known.name().equals(entry.name()))) {
      throw CommandException.of(store.path() + " has master key " + entry.name() + " already");
    }
    store.write(text.with(entry));
    Terminal terminal = shell.terminal();
    terminal.line("added master key " + entry.name());
    terminal.line(
        "next: copy " + store.path() + " to the same place on every metadata server, and");
    terminal.line("to where you keep a copy outside the cluster; then: skerry key rotate --master");
    return ExitCode.DONE;
  }

  private static KeyStoreText.Entry drawn() {
    byte[] fresh = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(fresh);
    return new KeyStoreText.Local(fresh);
  }

  private KeyStoreText.Entry kept() {
    if (token.isEmpty()) {
      throw CommandException.usage("--transit needs --token-file FILE");
    }
    try {
      return new KeyStoreText.Transit(
          address.endsWith("/") ? address.substring(0, address.length() - 1) : address,
          mount,
          key,
          namespace,
          shell.local(token).toString(),
          authority.isEmpty() ? "" : shell.local(authority).toString());
    } catch (IllegalArgumentException e) {
      throw CommandException.usage("--transit: " + e.getMessage());
    }
  }
}
