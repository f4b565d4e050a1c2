package io.skerry.metadata.command.batch;

/// Identifies a request for exactly-once execution (P8).
///
/// @param number sequence number within the session, starting at 1
/// @param acknowledgedBelow the client has received the responses to all lower numbers
/// @param fencingToken if not 0, the request is rejected unless this token is still valid
/// @param namespace the namespace whose mirror links must permit the request; 0 for administration
///   and maintenance
/// @param mirrorFence identifies the client as the holder of a mirror's fence
public record RequestKey(
    long session,
    long number,
    long acknowledgedBelow,
    long fencingToken,
    int namespace,
    long mirrorFence) {
  /// Creates a key that mirror links do not restrict.
  public RequestKey(long session, long number, long acknowledgedBelow, long fencingToken) {
    this(session, number, acknowledgedBelow, fencingToken, 0, 0);
  }

  /// Returns the key of a file operation in a namespace.
  public RequestKey inNamespace(int id, long fence) {
    return new RequestKey(session, number, acknowledgedBelow, fencingToken, id, fence);
  }
}
