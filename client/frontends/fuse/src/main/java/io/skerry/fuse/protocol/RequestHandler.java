package io.skerry.fuse.protocol;

/// Handles decoded FUSE requests. Implementations must be thread-safe.
public interface RequestHandler {
  /// Called once before the first request.
  ///
  /// @param directIoMmap whether the kernel can mmap handles opened with {@link
  ///   OpenFlags#FOPEN_DIRECT_IO}
  default void init(boolean directIoMmap) {}

  /// Returns whether the handler may lease directory entries to the kernel, and so needs
  /// READDIRPLUS even with zero staleness.
  default boolean leasesListings() {
    return false;
  }

  /// Executes the operation and encodes its result, if any, into `reply`.
  ///
  /// @throws FuseException to reply with an errno; anything already encoded is discarded
  void handle(RequestHeader header, Operation operation, Reply reply) throws FuseException;
}
