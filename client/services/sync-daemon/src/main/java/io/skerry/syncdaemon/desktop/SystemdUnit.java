package io.skerry.syncdaemon.desktop;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.ProtectedPaths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The user unit of the distribution. It is used only if it would run the same jobs.
record SystemdUnit(DaemonLaunch launch) implements Autostart {
  private static final String UNIT = "skerry-sync.service";

  /// The installation directory that the unit file refers to.
  private static final Path UNIT_HOME = Path.of("/opt/skerry");

  @Override
  public String description() {
    return "the systemd user unit " + UNIT;
  }

  @Override
  public String log() {
    return "journalctl --user -u " + UNIT;
  }

  @Override
  public boolean enable() {
    return unit().flatMap(unit -> systemctl("enable", "--now", unit)).isPresent();
  }

  @Override
  public boolean disable() {
    return unit().isPresent()
        && systemctl("is-enabled", UNIT).isPresent()
        && systemctl("disable", "--now", UNIT).isPresent();
  }

  /// Returns the name or file of the unit, if systemd can run it with this state directory.
  private Optional<String> unit() {
    Map<String, String> variables = new HashMap<>();
    for (String line : systemctl("show-environment").orElse("").lines().toList()) {
      String[] parts = line.split("=", 2);
      variables.put(parts[0], parts[parts.length - 1]);
    }
    Path home = Path.of(variables.getOrDefault("HOME", "/"));
    Path state = new ProcessEnvironment(variables, home, home).stateDirectory();
    if (variables.isEmpty() || !state.equals(launch.user().stateDirectory())) {
      return Optional.empty();
    }
    if (systemctl("cat", UNIT).isPresent()) {
      return Optional.of(UNIT);
    }
    Path file = UNIT_HOME.resolve("systemd/user").resolve(UNIT);
    return launch
        .distribution()
        .filter(own -> own.equals(ProtectedPaths.realPath(UNIT_HOME)) && Files.exists(file))
        .map(_ -> file.toString());
  }

  private Optional<String> systemctl(String... arguments) {
    Stream<String> all = Stream.concat(Stream.of("--user"), Stream.of(arguments));
    return new Programs(launch.user()).run("systemctl", all.toArray(String[]::new));
  }
}
