package io.skerry.fuse.protocol;

import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// What the kernel offers at the beginning, and what is taken of it.
///
/// @param minor version of the protocol that the kernel speaks
/// @param flags that it offers
record Negotiation(int major, int minor, int readAheadBytes, long flags) {
  static final int MAJOR = 7;

  /// Linux 5.4; older ones have no requests of a mebibyte.
  static final int MIN_MINOR = 31;

  /// The version whose messages are written here.
  private static final int MINOR = 36;

  private static final int ASYNC_READ = 1;
  private static final int POSIX_LOCKS = 1 << 1;
  private static final int BIG_WRITES = 1 << 5;

  /// The service applies the umask: a default ACL comes before it.
  private static final int UNMASKED = 1 << 6;

  private static final int FLOCK_LOCKS = 1 << 10;
  private static final int READDIRPLUS = 1 << 13;
  private static final int READDIRPLUS_AUTO = 1 << 14;
  private static final int ASYNC_DIRECT_IO = 1 << 15;
  private static final int PARALLEL_DIRECTORY_CALLS = 1 << 18;

  /// Set-id bits that go with a change of content are taken away by the service, not by a call of
  /// the kernel, which a writer who does not own the file could not make.
  private static final int CLEARS_SET_ID = 1 << 19;

  private static final int MAX_PAGES = 1 << 22;

  /// The same, and the kernel (5.11) need not ask for a file's capabilities before every write.
  private static final int CLEARS_PRIVILEGES = 1 << 28;

  /// Of the upper half, which Linux 5.17 has brought.
  private static final int MORE_FLAGS = 1 << 30;

  /// Linux 6.6.
  private static final long MAPS_DIRECT_HANDLES = 1L << 36;

  private static final int MAX_BACKGROUND = 64;
  private static final int CONGESTION = 48;
  private static final int PAGE_BYTES = 4096;

  /// The largest read and write, and so what buffers must hold beside headers.
  static final int MAX_DATA_BYTES = 1 << 20;

  /// @return empty if the kernel first wants to hear of our major version
  static Optional<Negotiation> of(MemorySegment body) throws FuseException {
    RequestBody in = new RequestBody(body);
    int major = in.int32();
    int minor = in.int32();
    if (major > MAJOR) {
      return Optional.empty();
    }
    int readAhead = in.int32();
    long flags = Integer.toUnsignedLong(in.int32());
    if ((flags & MORE_FLAGS) != 0) {
      flags |= (long) in.int32() << Integer.SIZE;
    }
    return Optional.of(new Negotiation(major, minor, readAhead, flags));
  }

  boolean supported() {
    return major == MAJOR && minor >= MIN_MINOR;
  }

  boolean mapsDirectHandles() {
    return (flags & MAPS_DIRECT_HANDLES) != 0;
  }

  /// @param namesMayBeKept whether entries of listings are of use after the listing
  /// @param lendsListings whether they are at times that the mount chooses
  void answer(Reply reply, boolean namesMayBeKept, boolean lendsListings) {
    long wanted =
        ASYNC_READ
            | POSIX_LOCKS
            | FLOCK_LOCKS
            | BIG_WRITES
            | UNMASKED
            | ASYNC_DIRECT_IO
            | PARALLEL_DIRECTORY_CALLS
            | CLEARS_SET_ID
            | CLEARS_PRIVILEGES
            | MAX_PAGES
            | MORE_FLAGS
            | MAPS_DIRECT_HANDLES;
    if (namesMayBeKept) {
      wanted |= READDIRPLUS | READDIRPLUS_AUTO;
    } else if (lendsListings) {
      wanted |= READDIRPLUS;
    }
    reply.int32(MAJOR).int32(Math.min(minor, MINOR));
    reply.int32(readAheadBytes).int32((int) (flags & wanted));
    reply.int16(MAX_BACKGROUND).int16(CONGESTION);
    // Nanoseconds; pages of a request; no alignment of mappings.
    reply.int32(MAX_DATA_BYTES).int32(1).int16(MAX_DATA_BYTES / PAGE_BYTES).int16(0);
    reply.int32((int) ((flags & wanted) >>> Integer.SIZE)).zeros(28);
  }

  /// Makes the kernel ask again, in our words.
  static void answerMajor(Reply reply) {
    reply.int32(MAJOR).int32(MINOR).zeros(56);
  }
}
