package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.rules.permission.Caller;
import java.util.Optional;

/// A command queued for the commit loop.
///
/// @param request the key for exactly-once execution; empty for internal commands
public record Submission(
    Caller caller,
    Optional<RequestKey> request,
    Command command,
    Optional<SelfInvalidatedName> selfInvalidated) {
  /// Creates a submission without a self-invalidated name.
  public Submission(Caller caller, Optional<RequestKey> request, Command command) {
    this(caller, request, command, Optional.empty());
  }
}
