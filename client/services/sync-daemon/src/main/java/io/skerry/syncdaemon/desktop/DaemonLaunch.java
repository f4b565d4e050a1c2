package io.skerry.syncdaemon.desktop;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.proto.types.OperatingSystem;
import io.skerry.proto.types.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// What it takes to run a user's sync daemon.
///
/// @param distribution the installation directory, if known
/// @param directory the daemon's private directory
public record DaemonLaunch(
    ProcessEnvironment user, Optional<Path> distribution, Path javaHome, Path directory) {
  /// The file in the daemon's directory that receives its output, except under systemd.
  public static final String LOG = "daemon.log";

  /// Other variables, such as access tokens, must not be stored.
  private static final List<String> STORED_VARIABLES =
      List.of(
          "XDG_CONFIG_HOME",
          "XDG_STATE_HOME",
          "XDG_CACHE_HOME",
          "SKERRY_CONFIG",
          "SKERRY_JAVA_OPTS");

  private static final int SUFFIX_DIGITS = 8;

  /// Returns the file that receives the daemon's output.
  public Path log() {
    return directory.resolve(LOG);
  }

  /// Starts a daemon that outlives the terminal, but not a reboot.
  public Process startDetached() throws IOException {
    Programs programs = new Programs(user);
    Path launcher = launcher();
    Optional<Path> setsid = programs.find("setsid");
    ProcessBuilder builder;
    if (user.system() == OperatingSystem.WINDOWS) {
      builder = programs.process(launcher); // gets a hidden console of its own
    } else if (setsid.isPresent()) {
      builder = programs.process(setsid.get(), launcher.toString());
    } else {
      String script = "trap '' HUP INT; exec \"$0\" \"$@\"";
      builder = programs.process(Path.of("/bin/sh"), "-c", script, launcher.toString());
    }
    builder.command().addAll(List.of("sync", "daemon"));
    builder.environment().putIfAbsent("HOME", user.home().toString());
    return start(builder, log());
  }

  /// Starts a process without input, and appends its output to a file.
  static Process start(ProcessBuilder builder, Path log) throws IOException {
    builder
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    Process process = builder.start();
    process.getOutputStream().close();
    return process;
  }

  Path launcher() throws IOException {
    if (distribution.isEmpty()) {
      throw new IOException(
          "cannot locate the installation directory; run this command through bin/skerry");
    }
    boolean windows = user.system() == OperatingSystem.WINDOWS;
    return distribution.get().resolve("bin").resolve(windows ? "skerry.cmd" : "skerry");
  }

  /// Returns the variables that a daemon needs when it does not start from the user's shell.
  Map<String, String> storedVariables() {
    Map<String, String> variables = new TreeMap<>();
    for (String name : STORED_VARIABLES) {
      user.variable(name).ifPresent(value -> variables.put(name, value));
    }
    // The launcher looks for another JDK once this one is gone.
    variables.put("SKERRY_JAVA", javaHome.toString());
    return variables;
  }

  /// Returns a name for the registration, with a suffix if these are not the user's default jobs.
  String name(String base) {
    Path state = user.stateDirectory();
    return state.equals(user.with("XDG_STATE_HOME", "").stateDirectory())
        ? base
        : base + "-" + Sha256.hex(state.toString()).substring(0, SUFFIX_DIGITS);
  }
}
