package io.skerry.testkit.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// Runs bash scripts with a fixed umask and locale.
final class Shell {
  /// The user and group that owns the twins.
  static final int OWNER = 54320;

  private Shell() {}

  /// Returns a prefix that runs a command as [#OWNER], who may search all directories.
  ///
  /// @param writeAnywhere whether to ignore write permissions too, as root does
  static String asOwner(boolean writeAnywhere) {
    String capability = writeAnywhere ? "+dac_override" : "+dac_read_search";
    return "setpriv --reuid=%d --regid=%d --clear-groups --inh-caps=%s --ambient-caps=%s "
        .formatted(OWNER, OWNER, capability, capability);
  }

  static CliRun.Result run(Path directory, String script) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("timeout", "60", "bash", "-c", "umask 022\n" + script);
    builder.environment().put("LC_ALL", "C.UTF-8");
    Path errors = Files.createTempFile("shell", ".err");
    try {
      Process process =
          builder.directory(directory.toFile()).redirectError(errors.toFile()).start();
      process.getOutputStream().close();
      String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new CliRun.Result(process.onExit().join().exitValue(), out, Files.readString(errors));
    } finally {
      Files.delete(errors);
    }
  }

  /// Returns the output of a script, every command of which must succeed.
  static String succeed(Path directory, String script) throws IOException {
    CliRun.Result result = run(directory, "set -e\n" + script);
    assertEquals(0, result.exitCode(), () -> script + '\n' + result.err());
    return result.out();
  }

  static String quote(String word) {
    return word.matches("[\\w./=,+:-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  static String quote(List<String> words) {
    return words.stream().map(Shell::quote).collect(Collectors.joining(" "));
  }
}
