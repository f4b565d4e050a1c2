package io.skerry.syncdaemon.desktop;

import io.skerry.proto.pacing.ExponentialBackoff;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Runs the sync daemon on Windows without a console window, records its output, and restarts it
/// after a failure, as systemd and launchd do elsewhere. Ends when the daemon exits normally or
/// [#ARGUMENT_FILE] has been deleted.
public final class Supervisor {
  /// The file in the daemon's directory from which `javaw` reads this program's arguments.
  static final String ARGUMENT_FILE = "startup.args";

  private static final Duration MIN_DELAY = Duration.ofSeconds(5);
  private static final Duration MAX_DELAY = Duration.ofMinutes(5);

  private Supervisor() {}

  /// Takes the daemon's directory, the launcher, and variables as `NAME=VALUE`, all URL-encoded.
  public static void main(String[] arguments) throws IOException, InterruptedException {
    run(
        Stream.of(arguments).map(it -> URLDecoder.decode(it, StandardCharsets.UTF_8)).toList(),
        MIN_DELAY);
  }

  /// Protects an argument from the code page and the wildcard expansion of the Java launcher.
  static String encode(String argument) {
    return URLEncoder.encode(argument, StandardCharsets.UTF_8).replace("*", "%2A");
  }

  static void run(List<String> arguments, Duration minDelay)
      throws IOException, InterruptedException {
    Path directory = Path.of(arguments.get(0));
    ProcessBuilder daemon = new ProcessBuilder(arguments.get(1), "sync", "daemon");
    for (String variable : arguments.subList(2, arguments.size())) {
      String[] parts = variable.split("=", 2);
      daemon.environment().put(parts[0], parts[1]);
    }
    var backoff = new ExponentialBackoff(minDelay, MAX_DELAY);
    int failures = 0;
    while (Files.exists(directory.resolve(ARGUMENT_FILE))) {
      long start = System.nanoTime();
      if (DaemonLaunch.start(daemon, directory.resolve(DaemonLaunch.LOG)).waitFor() == 0) {
        return;
      }
      if (System.nanoTime() - start > MAX_DELAY.toNanos()) {
        failures = 0;
      }
      Thread.sleep(backoff.after(failures++));
    }
  }
}
