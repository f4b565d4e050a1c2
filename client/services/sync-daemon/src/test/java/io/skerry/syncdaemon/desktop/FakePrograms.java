package io.skerry.syncdaemon.desktop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.proto.types.OperatingSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Shell scripts that stand in for the programs of an operating system.
///
/// @param home also the installation directory; the scripts are in `bin`
public record FakePrograms(Path home) {
  /// Returns a user whose `PATH` has only the scripts.
  public ProcessEnvironment user(OperatingSystem system) {
    var variables = Map.of("HOME", home.toString(), "PATH", home.resolve("bin").toString());
    return new ProcessEnvironment(variables, home, home, system);
  }

  /// Creates a program that records its arguments and then runs `script` in the home directory.
  public void add(String name, String script) throws IOException {
    Path file = Files.createDirectories(home.resolve("bin")).resolve(name);
    String text =
        """
        #!/bin/sh
        PATH=/usr/bin:/bin
        cd '%s'
        printf '%%s\\0' "$@" >>%s.arguments
        %s
        """
            .formatted(home, name, script);
    // If this process wrote the file, a process that another test is starting could inherit the
    // descriptor, and executing the file would fail with ETXTBSY.
    String write = "printf %s \"$1\" >\"$0\" && chmod 700 \"$0\"";
    Process writer = new ProcessBuilder("sh", "-c", write, file.toString(), text).start();
    assertEquals(0, writer.onExit().join().exitValue());
  }

  /// Returns the arguments of all calls of a program.
  public List<String> arguments(String name) throws IOException {
    Path file = home.resolve(name + ".arguments");
    return Files.exists(file)
        ? Pattern.compile("\0").splitAsStream(Files.readString(file)).toList()
        : List.of();
  }
}
