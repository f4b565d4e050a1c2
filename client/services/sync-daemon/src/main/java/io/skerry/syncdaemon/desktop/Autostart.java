package io.skerry.syncdaemon.desktop;

import java.io.IOException;

/// A mechanism that runs the user's sync daemon now and at each login, and restarts it after a
/// failure. It needs no administrator rights.
public interface Autostart {
  /// Returns the mechanism of the user's system.
  static Autostart of(DaemonLaunch launch) {
    return switch (launch.user().system()) {
      case LINUX, OTHER -> new SystemdUnit(launch);
      case MACOS -> new LaunchAgent(launch);
      case WINDOWS -> new WindowsStartupEntry(launch);
    };
  }

  /// Returns a phrase such as `the launchd agent io.skerry.sync`.
  String description();

  /// Returns where the user finds the daemon's output.
  String log();

  /// Registers the daemon and starts it without waiting.
  ///
  /// @return false if the mechanism is unavailable
  boolean enable() throws IOException;

  /// Removes the registration, which may also stop the daemon.
  ///
  /// @return whether there was one
  boolean disable() throws IOException;
}
