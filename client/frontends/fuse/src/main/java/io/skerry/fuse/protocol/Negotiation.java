package io.skerry.fuse.protocol;

import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// The kernel's INIT request, and the selection of features for the reply.
///
/// @param minor the kernel's minor protocol version
/// @param flags feature flags that the kernel offers
record Negotiation(int major, int minor, int readAheadBytes, long flags) {
  static final int MAJOR = 7;

  /// Linux 5.4. Older kernels do not support 1 MiB requests.
  static final int MIN_MINOR = 31;

  /// The minor protocol version implemented here.
  private static final int MINOR = 36;

  private static final int ASYNC_READ = 1;
  private static final int POSIX_LOCKS = 1 << 1;
  private static final int BIG_WRITES = 1 << 5;

  /// The metadata service applies the umask, because a default ACL takes precedence over it.
  private static final int DONT_MASK = 1 << 6;

  private static final int FLOCK_LOCKS = 1 << 10;
  private static final int READDIRPLUS = 1 << 13;
  private static final int READDIRPLUS_AUTO = 1 << 14;
  private static final int ASYNC_DIRECT_IO = 1 << 15;
  private static final int PARALLEL_DIROPS = 1 << 18;

  /// The metadata service clears setuid and setgid bits on write. A SETATTR from the kernel would
  /// fail for a writer that does not own the file.
  private static final int HANDLE_KILLPRIV = 1 << 19;

  private static final int MAX_PAGES = 1 << 22;

  /// Like HANDLE_KILLPRIV, and also avoids a query for file capabilities before every write (Linux
  /// 5.11).
  private static final int HANDLE_KILLPRIV_V2 = 1 << 28;

  /// Indicates that the upper 32 flag bits are present (Linux 5.17).
  private static final int INIT_EXT = 1 << 30;

  /// Allows mmap on direct I/O handles (Linux 6.6).
  private static final long DIRECT_IO_ALLOW_MMAP = 1L << 36;

  private static final int MAX_BACKGROUND = 64;
  private static final int CONGESTION_THRESHOLD = 48;

  /// Maximum payload of a read or write, excluding headers.
  static final int MAX_DATA_BYTES = 1 << 20;

  /// @return empty if the kernel has a newer major version and must first be sent ours
  static Optional<Negotiation> of(MemorySegment body) throws FuseException {
    RequestBody in = new RequestBody(body);
    int major = in.int32();
    int minor = in.int32();
    if (major > MAJOR) {
      return Optional.empty();
    }
    int readAhead = in.int32();
    long flags = Integer.toUnsignedLong(in.int32());
    if ((flags & INIT_EXT) != 0) {
      flags |= (long) in.int32() << Integer.SIZE;
    }
    return Optional.of(new Negotiation(major, minor, readAhead, flags));
  }

  boolean isSupported() {
    return major == MAJOR && minor >= MIN_MINOR;
  }

  boolean supportsDirectIoMmap() {
    return (flags & DIRECT_IO_ALLOW_MMAP) != 0;
  }

  /// Encodes the INIT reply.
  ///
  /// @param allowsStaleness whether the kernel may always cache listed entries
  /// @param leasesListings whether the handler may lease selected listings to the kernel
  /// @param pageBytes the unit in which the kernel limits the size of a read
  void writeReply(Reply reply, int pageBytes, boolean allowsStaleness, boolean leasesListings) {
    long requested =
        ASYNC_READ
            | POSIX_LOCKS
            | FLOCK_LOCKS
            | BIG_WRITES
            | DONT_MASK
            | ASYNC_DIRECT_IO
            | PARALLEL_DIROPS
            | HANDLE_KILLPRIV
            | HANDLE_KILLPRIV_V2
            | MAX_PAGES
            | INIT_EXT
            | DIRECT_IO_ALLOW_MMAP;
    if (allowsStaleness) {
      requested |= READDIRPLUS | READDIRPLUS_AUTO;
    } else if (leasesListings) {
      requested |= READDIRPLUS;
    }
    reply.int32(MAJOR).int32(Math.min(minor, MINOR));
    reply.int32(readAheadBytes).int32((int) (flags & requested));
    reply.int16(MAX_BACKGROUND).int16(CONGESTION_THRESHOLD);
    // max_write, time_gran (1 ns), max_pages, map_alignment.
    reply.int32(MAX_DATA_BYTES).int32(1).int16(MAX_DATA_BYTES / pageBytes).int16(0);
    reply.int32((int) ((flags & requested) >>> Integer.SIZE)).zeros(28);
  }

  /// Encodes a reply with only the version, which makes the kernel resend INIT for that major
  /// version.
  static void writeVersionReply(Reply reply) {
    reply.int32(MAJOR).int32(MINOR).zeros(56);
  }
}
