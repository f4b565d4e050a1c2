package io.skerry.fuse.protocol;

/// What answers requests. Called by many threads at once.
public interface RequestHandler {
  /// Before the first request.
  ///
  /// @param mapsDirectHandles whether programs can map what is opened as {@link OpenFlags#DIRECT}
  default void begin(boolean mapsDirectHandles) {}

  /// Whether it may let the kernel keep entries of listings although nothing may be stale.
  default boolean lendsListings() {
    return false;
  }

  /// Does what is asked and writes the answer, if the operation has one.
  ///
  /// @throws FuseException the answer is this error; what was written is dropped
  void handle(RequestHeader header, Operation operation, Reply reply) throws FuseException;
}
