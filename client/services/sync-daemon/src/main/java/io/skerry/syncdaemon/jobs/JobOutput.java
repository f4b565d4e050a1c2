package io.skerry.syncdaemon.jobs;

/// Receives lines for the user from any thread. They may contain control characters.
public interface JobOutput {
  /// Reports an event.
  void note(String line);

  /// Reports a failure that does not end the current call.
  void error(String line);
}
