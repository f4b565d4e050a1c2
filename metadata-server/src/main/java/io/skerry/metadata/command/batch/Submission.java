package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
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
  public Submission {
    if (request.isPresent() && !(command instanceof ClientCommand)) {
      throw new IllegalArgumentException("a numbered request needs a ClientCommand");
    }
  }

  /// Returns whether a leader whose disk is full accepts the command. It accepts commands that free
  /// space, those without a request number, which maintain the cluster and its sessions, and an
  /// administrator's administration, which writes few rows.
  public boolean isAllowedWhenFull() {
    if (!(command instanceof ClientCommand client)) {
      return true;
    }
    CommandProperties properties = client.properties();
    return switch (properties.space()) {
      case FREES, SIGNS_IN -> true;
      case USES ->
          request.isEmpty()
              || (properties.effect() == Effect.ADMINISTRATION && caller.isAdministrator());
      case ADDS_GROUP -> false;
    };
  }

  /// Creates a submission without a self-invalidated name.
  public Submission(Caller caller, Optional<RequestKey> request, Command command) {
    this(caller, request, command, Optional.empty());
  }
}
