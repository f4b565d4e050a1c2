package io.skerry.testkit.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Pastes suggested commands into a shell, for a directory that another user has named.
@ExtendWith(SharedCluster.class)
class P5PastedCommandTest {
  @TempDir Path home;

  @Test
  void suggestionsPassTheNameAsOneArgument(LocalCluster cluster) throws IOException {
    CliRun cli = CliRun.of(cluster, home, List.of("alice", "bob"));
    String path = "/demo/" + UUID.randomUUID() + " $(touch RAN)'\ntouch RAN";
    cli.succeed("mkdir", path);

    assertEquals(List.of("trash", "list", path), paste(cli, "trash", "restore", path));
    assertEquals(List.of("version", "list", path), paste(cli, "version", "list", path + "/none"));
    assertEquals(List.of("share", "list", path), paste(cli, "share", "remove", path, "user:bob"));
    assertEquals(
        List.of("share", "add", path, "user:bob", "--write"),
        paste(cli, "--as", "bob", "mkdir", path + "/new"));
    cli.succeed("rm", "-r", "--skip-trash", path);
  }

  /// Returns the arguments of the command at the end of an error message.
  private List<String> paste(CliRun cli, String... arguments) throws IOException {
    String message = cli.run(List.of(arguments)).err();
    String script =
        "skerry() { printf '%s\\0' \"$@\"; }; " + message.substring(message.lastIndexOf("skerry "));
    Process shell = new ProcessBuilder("bash", "-c", script).directory(home.toFile()).start();
    String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
    assertFalse(Files.exists(home.resolve("RAN")), message);
    return List.of(output.substring(0, Math.max(0, output.length() - 1)).split("\0", -1));
  }
}
