package io.skerry.metadata.state;

import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;

/// Signals that a request violates a rule. This is an expected result, so the exception is checked
/// and has no stack trace. `Command.apply` converts it to {@link Outcome.Rejected}; callers of
/// queries convert it to an error response.
public final class RejectedException extends Exception {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;

  /// @param message the reason, without the standard text of the code, which clients add
  public RejectedException(ErrorCode code, String message) {
    super(message, null, false, false);
    this.code = code;
  }

  public RejectedException(ErrorCode code) {
    this(code, "");
  }

  public static RejectedException invalid(String message) {
    return new RejectedException(ErrorCode.INVALID_ARGUMENT, message);
  }

  public static RejectedException notPermitted(String message) {
    return new RejectedException(ErrorCode.NOT_PERMITTED, message);
  }

  public static RejectedException notFound(String message) {
    return new RejectedException(ErrorCode.NOT_FOUND, message);
  }

  public static RejectedException alreadyExists(String message) {
    return new RejectedException(ErrorCode.ALREADY_EXISTS, message);
  }

  /// Returns the error for an inode ID that no longer resolves.
  public static RejectedException stale(InodeId id) {
    return id.isLive()
        ? new RejectedException(ErrorCode.STALE)
        : new RejectedException(ErrorCode.STALE, "the snapshot or file version was deleted");
  }

  /// Returns the error for a change that the role of a mirror link forbids.
  public static RejectedException readOnly(Mirror link) {
    String peer = link.config().peer().describe();
    String reason =
        switch (link.role()) {
          case PROMOTING ->
              "a failover of mirror %s is in progress; retry when it has finished"
                  .formatted(link.name());
          case FROZEN ->
              "mirror %s is frozen %s; its other side is %s"
                  .formatted(
                      link.name(), link.config().freezeReason().orElseThrow().describe(), peer);
          default ->
              "the namespace is the replica of mirror %s; write to %s".formatted(link.name(), peer);
        };
    return new RejectedException(ErrorCode.READ_ONLY, reason);
  }

  public ErrorCode code() {
    return code;
  }

  /// Returns the reason, which is empty if the code says everything.
  public String text() {
    return String.valueOf(getMessage());
  }

  public Outcome outcome() {
    return Outcome.rejected(code, text());
  }
}
