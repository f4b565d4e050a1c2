package io.skerry.fuse.protocol;

import java.lang.foreign.MemorySegment;

/// The header of every request (`fuse_in_header`).
///
/// @param length total request length in bytes
/// @param unique request ID, echoed in the reply
/// @param node ID of the target node
/// @param uid the caller's user ID
/// @param gid the caller's group ID
/// @param pid the caller's thread ID; 0 for requests that originate in the kernel
public record RequestHeader(
    int length, int opcode, long unique, long node, int uid, int gid, int pid) {
  static final int BYTES = 40;

  /// @param request at least {@link #BYTES} bytes long
  static RequestHeader of(MemorySegment request) {
    return new RequestHeader(
        request.get(Layouts.INT, 0),
        request.get(Layouts.INT, 4),
        request.get(Layouts.LONG, 8),
        request.get(Layouts.LONG, 16),
        request.get(Layouts.INT, 24),
        request.get(Layouts.INT, 28),
        request.get(Layouts.INT, 32));
  }
}
