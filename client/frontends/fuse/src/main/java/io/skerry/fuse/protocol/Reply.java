package io.skerry.fuse.protocol;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.IntUnaryOperator;

/// Encodes a FUSE reply sequentially into a buffer. Each handler thread reuses one instance. Not
/// thread-safe.
public final class Reply {
  private static final int HEADER_BYTES = 16;
  private static final int MAX_TIMEOUT_NANOS = 999_999_999;
  private static final int BLOCK_BYTES = 512;

  /// Preferred I/O size, reported as `st_blksize`.
  private static final int PREFERRED_BYTES = 128 * 1024;

  private static final int ENTRY_BYTES = 128;
  private static final int ENTRY_TIMEOUT_OFFSET = 32;
  private static final int DIRENT_BYTES = 24;
  private static final int MAX_NAME_BYTES = 255;

  private final MemorySegment out;
  private final Duration staleness;
  private final RequestInterrupts interrupts;
  private final BiConsumer<Long, StalePages> invalidator;
  private long end = HEADER_BYTES;
  private Optional<PageInvalidation> pageInvalidation = Optional.empty();
  private long nodeToInvalidate;
  private long generation;
  private IntUnaryOperator uids = IntUnaryOperator.identity();
  private IntUnaryOperator gids = IntUnaryOperator.identity();

  /// Time until which the kernel may cache the attributes encoded next.
  private long attributesUntilNanos;

  /// ID of the node whose attributes may be cached, or 0.
  private long cacheableNode;

  /// Buffer offset of the attribute timeout field, or 0.
  private long attributeTimeoutOffset;

  /// Present if the reply carries a dentry lease.
  private Optional<Runnable> onLeaseSent = Optional.empty();

  private long leaseDeadlineNanos;

  /// Buffer offsets of the leased entries in a READDIRPLUS reply.
  private final List<Long> leasedEntryOffsets = new ArrayList<>();

  /// @param out a buffer large enough for any reply
  /// @param staleness how long the kernel may cache dentries and attributes without revalidation
  Reply(MemorySegment out, Duration staleness) {
    this(
        out,
        staleness,
        new RequestInterrupts(),
        (_, _) -> {
          throw new IllegalStateException("only a deferred request may wait for the kernel");
        });
  }

  /// @param interrupts delivers interrupts for the request
  /// @param invalidator implements [#invalidatePagesNow]
  Reply(
      MemorySegment out,
      Duration staleness,
      RequestInterrupts interrupts,
      BiConsumer<Long, StalePages> invalidator) {
    this.invalidator = invalidator;
    this.out = out;
    this.staleness = staleness;
    this.interrupts = interrupts;
  }

  /// Returns the request's interrupts. Only deferred requests receive any.
  public RequestInterrupts interrupts() {
    return interrupts;
  }

  /// @param currentGeneration {@link KernelCache#generation}, read before the request is handled
  void clear(long currentGeneration) {
    end = HEADER_BYTES;
    pageInvalidation = Optional.empty();
    nodeToInvalidate = 0;
    generation = currentGeneration;
    cacheableNode = 0;
    attributeTimeoutOffset = 0;
    onLeaseSent = Optional.empty();
    leasedEntryOffsets.clear();
  }

  long bodyBytes() {
    return end - HEADER_BYTES;
  }

  /// Returns the invalidation generation when the request arrived; see {@link KernelCache}.
  public long generation() {
    return generation;
  }

  /// Lets the kernel cache the attributes encoded next.
  ///
  /// @param untilNanos expiry, in {@link System#nanoTime} time
  public void cacheAttributes(long node, long untilNanos) {
    attributesUntilNanos = untilNanos;
    cacheableNode = node;
  }

  /// Lets the kernel cache the dentry encoded by {@link #entry}, or all those encoded by {@link
  /// #leasedEntry}. Must not be used with nonzero staleness.
  ///
  /// @param timeout entry timeout; less than one second
  /// @param untilNanos deadline in {@link System#nanoTime} time; a reply sent later is not
  ///   cacheable
  /// @param sent run after the reply has been written to the kernel
  public void cacheDentries(Duration timeout, long untilNanos, Runnable sent) {
    leaseDeadlineNanos = untilNanos;
    setEntryTimeouts(timeout.toNanosPart());
    onLeaseSent = Optional.of(sent);
  }

  private void setEntryTimeouts(int nanos) {
    if (leasedEntryOffsets.isEmpty()) {
      out.set(Layouts.INT, HEADER_BYTES + ENTRY_TIMEOUT_OFFSET, nanos);
    }
    for (long offset : leasedEntryOffsets) {
      out.set(Layouts.INT, offset + ENTRY_TIMEOUT_OFFSET, nanos);
      out.set(
          Layouts.INT, offset + ENTRY_TIMEOUT_OFFSET + Integer.BYTES, nanos); // attribute timeout
    }
  }

  /// Returns whether the mount uses bounded staleness, so that the kernel caches regardless of
  /// remote changes.
  public boolean mayBeStale() {
    return !staleness.isZero();
  }

  void onSent() {
    onLeaseSent.ifPresent(Runnable::run);
  }

  /// Returns whether the reply allows caching under a delegation.
  boolean isCacheable() {
    return attributeTimeoutOffset != 0 || onLeaseSent.isPresent();
  }

  /// Returns the node whose attributes may be cached, or 0.
  long cacheableNode() {
    return attributeTimeoutOffset == 0 ? 0 : cacheableNode;
  }

  /// Reduces the timeouts to the time remaining, because the kernel counts from receipt of the
  /// reply.
  void adjustTimeouts(long nowNanos) {
    if (attributeTimeoutOffset != 0) {
      out.set(Layouts.INT, attributeTimeoutOffset, remainingNanos(nowNanos));
    }
    if (onLeaseSent.isPresent() && leaseDeadlineNanos - nowNanos <= 0) {
      setEntryTimeouts(0);
    }
  }

  private int remainingNanos(long nowNanos) {
    return Math.clamp(attributesUntilNanos - nowNanos, 0, MAX_TIMEOUT_NANOS);
  }

  void disableCaching() {
    if (attributeTimeoutOffset != 0) {
      out.set(Layouts.INT, attributeTimeoutOffset, 0);
    }
    if (onLeaseSent.isPresent()) {
      setEntryTimeouts(0);
    }
  }

  /// Returns the nanosecond part of the attribute timeout, which the caller must encode at the
  /// current position.
  private int attributesNanos() {
    int remaining = cacheableNode == 0 ? 0 : remainingNanos(System.nanoTime());
    if (remaining == 0) {
      return staleness.toNanosPart();
    }
    attributeTimeoutOffset = end;
    return remaining;
  }

  /// Requests a page invalidation before the reply is sent. The reply must fit in one page.
  public void invalidatePagesFirst(long node, StalePages pages) {
    pageInvalidation = Optional.of(new PageInvalidation(node, pages));
  }

  /// Invalidates pages, and waits until the kernel has written back the dirty ones. Only for lock
  /// requests, which have their own thread. The caller must not hold a file's monitor.
  public void invalidatePagesNow(long node, StalePages pages) {
    invalidator.accept(node, pages);
  }

  record PageInvalidation(long node, StalePages pages) {}

  Optional<PageInvalidation> pageInvalidation() {
    return pageInvalidation;
  }

  /// Requests an attribute invalidation, which never blocks, before the reply is sent.
  public void invalidateAttributesFirst(long node) {
    nodeToInvalidate = node;
  }

  /// Returns the node passed to {@link #invalidateAttributesFirst}, or 0.
  long nodeToInvalidate() {
    return nodeToInvalidate;
  }

  /// Returns a copy of the body for a deferred reply, with delegation-based caching disabled.
  byte[] copyForDeferral() {
    disableCaching();
    return out.asSlice(HEADER_BYTES, end - HEADER_BYTES).toArray(Layouts.BYTE);
  }

  /// Writes the header and returns the complete message.
  MemorySegment finish(long unique, int error) {
    long length = error == 0 ? end : HEADER_BYTES;
    out.set(Layouts.INT, 0, (int) length);
    out.set(Layouts.INT, 4, -error);
    out.set(Layouts.LONG, 8, unique);
    return out.asSlice(0, length);
  }

  /// Returns the next `bytes` bytes of the buffer for this thread to fill. They contain data from
  /// earlier replies.
  public MemorySegment reserve(int bytes) {
    return out.asSlice(end, bytes);
  }

  /// Advances past bytes written into the segment returned by {@link #reserve}.
  public void advance(int bytes) {
    end += bytes;
  }

  public Reply int16(int value) {
    out.set(Layouts.SHORT, end, (short) value);
    end += Short.BYTES;
    return this;
  }

  public Reply int32(int value) {
    out.set(Layouts.INT, end, value);
    end += Integer.BYTES;
    return this;
  }

  public Reply int64(long value) {
    out.set(Layouts.LONG, end, value);
    end += Long.BYTES;
    return this;
  }

  public Reply bytes(byte[] bytes) {
    MemorySegment.copy(bytes, 0, out, Layouts.BYTE, end, bytes.length);
    end += bytes.length;
    return this;
  }

  Reply zeros(int count) {
    out.asSlice(end, count).fill((byte) 0);
    end += count;
    return this;
  }

  /// Encodes `fuse_entry_out`.
  public Reply entry(long node, NodeAttributes attributes) {
    int64(node).int64(0);
    int64(staleness.toSeconds()).int64(staleness.toSeconds());
    int32(staleness.toNanosPart());
    int32(attributesNanos());
    return attributes(attributes);
  }

  /// Encodes `fuse_attr_out`.
  public Reply attributesWithTimeout(NodeAttributes attributes) {
    int64(staleness.toSeconds());
    int32(attributesNanos()).int32(0);
    return attributes(attributes);
  }

  /// Sets the functions that give the kernel's IDs for those in the attributes encoded from now on.
  public void translateOwners(IntUnaryOperator toUid, IntUnaryOperator toGid) {
    uids = toUid;
    gids = toGid;
  }

  private Reply attributes(NodeAttributes attrs) {
    Instant atime = attrs.atime();
    Instant mtime = attrs.mtime();
    Instant ctime = attrs.ctime();
    int64(attrs.inode()).int64(attrs.size()).int64(Math.ceilDiv(attrs.storedBytes(), BLOCK_BYTES));
    int64(atime.getEpochSecond()).int64(mtime.getEpochSecond()).int64(ctime.getEpochSecond());
    int32(atime.getNano()).int32(mtime.getNano()).int32(ctime.getNano());
    int32(attrs.mode()).int32(attrs.links());
    int32(uids.applyAsInt(attrs.uid())).int32(gids.applyAsInt(attrs.gid()));
    return int32(attrs.device()).int32(PREFERRED_BYTES).int32(0);
  }

  /// Encodes an xattr value or name list, or only its length if `maxBytes` is 0.
  ///
  /// @throws FuseException ERANGE if the value exceeds `maxBytes`
  public void xattr(byte[] value, int maxBytes) throws FuseException {
    if (maxBytes == 0) {
      int32(value.length).int32(0);
      return;
    }
    if (value.length > maxBytes) {
      throw new FuseException(Errno.ERANGE);
    }
    bytes(value);
  }

  /// Encodes `fuse_lk_out`.
  public Reply lock(Operation.LockRange lock) {
    return int64(lock.start()).int64(lock.end()).int32(lock.type().number()).int32(lock.pid());
  }

  /// Encodes the result of COPY_FILE_RANGE, which the kernel reads as either 32 bits plus padding
  /// or 64 bits.
  ///
  /// @param bytes number of bytes copied; less than 4 GiB
  public Reply copied(long bytes) {
    return int64(bytes);
  }

  /// Encodes `fuse_open_out`.
  public Reply opened(long handle, int flags) {
    return int64(handle).int32(flags).int32(0);
  }

  /// Encodes a `fuse_dirent` if the reply stays within `maxBytes`.
  ///
  /// @param nextOffset directory offset of the following entry
  /// @return false if the entry does not fit, in which case nothing is written
  public boolean directoryEntry(DirectoryEntry entry, long nextOffset, int maxBytes) {
    byte[] name = entry.name().getBytes(StandardCharsets.UTF_8);
    int padded = direntSize(name);
    if (end - HEADER_BYTES + padded > maxBytes) {
      return false;
    }
    int64(entry.inode()).int64(nextOffset).int32(name.length).int32(entry.type());
    bytes(name).zeros(padded - DIRENT_BYTES - name.length);
    return true;
  }

  private static int direntSize(byte[] name) {
    return (DIRENT_BYTES + name.length + 7) & ~7;
  }

  /// Returns whether a READDIRPLUS entry with a name of maximum length fits.
  public boolean canFitPlusEntry(int maxBytes) {
    return end - HEADER_BYTES + ENTRY_BYTES + DIRENT_BYTES + MAX_NAME_BYTES + 1 <= maxBytes;
  }

  /// Encodes the node part of a READDIRPLUS entry that the kernel may use without a lookup.
  public void leasedEntry(long node, NodeAttributes attributes) {
    leasedEntryOffsets.add(end);
    entry(node, attributes);
  }

  /// Encodes the node part of a READDIRPLUS entry with no file type. The kernel lists the entry,
  /// rejects the node, and immediately sends a FORGET for `markerId`.
  public void ackMarker(long markerId) {
    int64(markerId).zeros(ENTRY_BYTES - Long.BYTES);
  }

  /// Encodes an empty node part, so that the kernel lists the entry without caching it.
  public Reply noNode() {
    return zeros(ENTRY_BYTES);
  }

  /// An entry in a directory listing.
  ///
  /// @param type the `d_type` value
  public record DirectoryEntry(long inode, String name, int type) {
    /// Returns the encoded size in a READDIRPLUS reply.
    public int bytesWithNode() {
      return ENTRY_BYTES + direntSize(name.getBytes(StandardCharsets.UTF_8));
    }
  }

  /// Encodes `fuse_statfs_out`.
  public Reply statfs(long blocks, long free, long files, long freeFiles, int blockBytes) {
    int64(blocks).int64(free).int64(free).int64(files).int64(freeFiles);
    return int32(blockBytes).int32(MAX_NAME_BYTES).int32(blockBytes).zeros(28);
  }
}
