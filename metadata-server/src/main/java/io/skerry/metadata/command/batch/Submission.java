package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.rules.permission.Caller;
import java.util.Optional;

/// One command waiting for the commit loop.
///
/// @param request names it for exactly-once execution; empty for commands of the service itself
public record Submission(
    Caller caller,
    Optional<RequestKey> request,
    Command command,
    Optional<SelfInvalidatedName> foreseen) {
  /// One whose sender has foreseen nothing.
  public Submission(Caller caller, Optional<RequestKey> request, Command command) {
    this(caller, request, command, Optional.empty());
  }
}
