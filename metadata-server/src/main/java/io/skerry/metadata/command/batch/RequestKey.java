package io.skerry.metadata.command.batch;

/// Identifies a request for exactly-once execution (P8).
///
/// @param number sequence number within the session, starting at 1
/// @param acknowledgedBelow the client has received the responses to all lower numbers
/// @param fencingToken if not 0, the request is rejected unless this token is still valid
public record RequestKey(long session, long number, long acknowledgedBelow, long fencingToken) {
  /// Creates a key without a fencing token.
  public RequestKey(long session, long number, long acknowledgedBelow) {
    this(session, number, acknowledgedBelow, 0);
  }
}
