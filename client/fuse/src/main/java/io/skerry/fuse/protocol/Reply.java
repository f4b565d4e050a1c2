package io.skerry.fuse.protocol;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Encodes a FUSE reply sequentially into a buffer. Each handler thread reuses one instance. Not
/// thread-safe.
public final class Reply {
  private static final int HEADER = 16;
  private static final int MAX_KEPT_NANOS = 999_999_999;
  private static final int BLOCK_BYTES = 512;

  /// Preferred I/O size, reported as `st_blksize`.
  private static final int PREFERRED_BYTES = 128 * 1024;

  private static final int ENTRY_BYTES = 128;
  private static final int NAME_NANOS_AT = 32;
  private static final int DIRENT_BYTES = 24;
  private static final int NAME_BYTES_MAX = 255;

  private final MemorySegment out;
  private final Duration staleness;
  private final RequestInterrupts signals;
  private long end = HEADER;
  private Optional<Drop> drop = Optional.empty();
  private long outdated;
  private long moment;

  /// Time until which the kernel may cache the attributes encoded next.
  private long attributesUntilNanos;

  /// ID of the node whose attributes may be cached, or 0.
  private long keptNode;

  /// Buffer offset of the attribute timeout field, or 0.
  private long keptAt;

  /// Present if the reply carries a dentry lease.
  private Optional<Runnable> nameSent = Optional.empty();

  private long nameUntilNanos;

  /// Buffer offsets of the leased entries in a READDIRPLUS reply.
  private final List<Long> listedAt = new ArrayList<>();

  /// @param out a buffer large enough for any reply
  /// @param staleness how long the kernel may cache dentries and attributes without revalidation
  Reply(MemorySegment out, Duration staleness) {
    this(out, staleness, new RequestInterrupts());
  }

  /// @param interrupts delivers interrupts for the request
  Reply(MemorySegment out, Duration staleness, RequestInterrupts signals) {
    this.out = out;
    this.staleness = staleness;
    this.signals = signals;
  }

  /// Returns the request's interrupts. Only deferred requests receive any.
  public RequestInterrupts signals() {
    return signals;
  }

  /// @param currentGeneration {@link KernelCache#generation}, read before the request is handled
  void clear(long now) {
    end = HEADER;
    drop = Optional.empty();
    outdated = 0;
    moment = now;
    keptNode = 0;
    keptAt = 0;
    nameSent = Optional.empty();
    listedAt.clear();
  }

  /// Returns the invalidation generation when the request arrived; see {@link KernelCache}.
  public long moment() {
    return moment;
  }

  /// Lets the kernel cache the attributes encoded next.
  ///
  /// @param untilNanos expiry, in {@link System#nanoTime} time
  public void keepAttributes(long node, long untilNanos) {
    attributesUntilNanos = untilNanos;
    keptNode = node;
  }

  /// Lets the kernel cache the dentry encoded by {@link #entry}, or all those encoded by {@link
  /// #leasedEntry}. Must not be used with nonzero staleness.
  ///
  /// @param timeout entry timeout; less than one second
  /// @param untilNanos deadline in {@link System#nanoTime} time; a reply sent later is not
  ///   cacheable
  /// @param sent run after the reply has been written to the kernel
  public void keepNames(Duration time, long untilNanos, Runnable sent) {
    nameUntilNanos = untilNanos;
    keepNamesFor(time.toNanosPart());
    nameSent = Optional.of(sent);
  }

  private void keepNamesFor(int nanos) {
    if (listedAt.isEmpty()) {
      out.set(Layouts.INT, HEADER + NAME_NANOS_AT, nanos);
    }
    for (long at : listedAt) {
      out.set(Layouts.INT, at + NAME_NANOS_AT, nanos);
      out.set(Layouts.INT, at + NAME_NANOS_AT + Integer.BYTES, nanos); // attribute timeout
    }
  }

  /// Returns whether the mount uses bounded staleness, so that the kernel caches regardless of
  /// remote changes.
  public boolean mayBeStale() {
    return !staleness.isZero();
  }

  void sent() {
    nameSent.ifPresent(Runnable::run);
  }

  /// Returns whether the reply allows caching under a delegation.
  boolean keeps() {
    return keptAt != 0 || nameSent.isPresent();
  }

  /// Returns the node whose attributes may be cached, or 0.
  long keptNode() {
    return keptAt == 0 ? 0 : keptNode;
  }

  /// Reduces the timeouts to the time remaining, because the kernel counts from receipt of the
  /// reply.
  void keepFrom(long nowNanos) {
    if (keptAt != 0) {
      out.set(Layouts.INT, keptAt, left(nowNanos));
    }
    if (nameSent.isPresent() && nameUntilNanos - nowNanos <= 0) {
      keepNamesFor(0);
    }
  }

  private int left(long nowNanos) {
    return Math.clamp(attributesUntilNanos - nowNanos, 0, MAX_KEPT_NANOS);
  }

  void keepNothing() {
    if (keptAt != 0) {
      out.set(Layouts.INT, keptAt, 0);
    }
    if (nameSent.isPresent()) {
      keepNamesFor(0);
    }
  }

  /// Returns the nanosecond part of the attribute timeout, which the caller must encode at the
  /// current position.
  private int attributesNanos() {
    int left = keptNode == 0 ? 0 : left(System.nanoTime());
    if (left == 0) {
      return staleness.toNanosPart();
    }
    keptAt = end;
    return left;
  }

  /// Requests a page invalidation before the reply is sent. The reply must fit in one page.
  public void dropFirst(long node, StalePages pages) {
    drop = Optional.of(new Drop(node, pages));
  }

  record Drop(long node, StalePages pages) {}

  Optional<Drop> drop() {
    return drop;
  }

  /// Requests an attribute invalidation, which never blocks, before the reply is sent.
  public void outdateAttributes(long node) {
    outdated = node;
  }

  /// Returns the node passed to {@link #invalidateAttributesFirst}, or 0.
  long outdated() {
    return outdated;
  }

  /// Returns a copy of the body for a deferred reply, with delegation-based caching disabled.
  byte[] forLater() {
    keepNothing();
    return out.asSlice(HEADER, end - HEADER).toArray(Layouts.BYTE);
  }

  /// Writes the header and returns the complete message.
  MemorySegment finished(long unique, int error) {
    long length = error == 0 ? end : HEADER;
    out.set(Layouts.INT, 0, (int) length);
    out.set(Layouts.INT, 4, -error);
    out.set(Layouts.LONG, 8, unique);
    return out.asSlice(0, length);
  }

  /// Returns the next `bytes` bytes of the buffer for this thread to fill. They contain data from
  /// earlier replies.
  public MemorySegment unfilled(int bytes) {
    return out.asSlice(end, bytes);
  }

  /// Advances past bytes written into the segment returned by {@link #reserve}.
  public void filled(int bytes) {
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
  public Reply known(NodeAttributes attributes) {
    int64(staleness.toSeconds());
    int32(attributesNanos()).int32(0);
    return attributes(attributes);
  }

  private Reply attributes(NodeAttributes of) {
    Instant atime = of.atime();
    Instant mtime = of.mtime();
    Instant ctime = of.ctime();
    int64(of.inode()).int64(of.size()).int64(Math.ceilDiv(of.storedBytes(), BLOCK_BYTES));
    int64(atime.getEpochSecond()).int64(mtime.getEpochSecond()).int64(ctime.getEpochSecond());
    int32(atime.getNano()).int32(mtime.getNano()).int32(ctime.getNano());
    int32(of.mode()).int32(of.links()).int32(of.uid()).int32(of.gid());
    return int32(of.device()).int32(PREFERRED_BYTES).int32(0);
  }

  /// Encodes an xattr value or name list, or only its length if `maxBytes` is 0.
  ///
  /// @throws FuseException ERANGE if the value exceeds `maxBytes`
  public void value(byte[] value, int room) throws FuseException {
    if (room == 0) {
      int32(value.length).int32(0);
      return;
    }
    if (value.length > room) {
      throw new FuseException(Errno.ERANGE);
    }
    bytes(value);
  }

  /// Encodes `fuse_lk_out`.
  public Reply lock(Operation.LockRange lock) {
    return int64(lock.start()).int64(lock.end()).int32(lock.type().number()).int32(lock.process());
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
  public boolean directoryEntry(DirectoryEntry entry, long next, int room) {
    byte[] name = entry.name().getBytes(StandardCharsets.UTF_8);
    int padded = padded(name);
    if (end - HEADER + padded > room) {
      return false;
    }
    int64(entry.inode()).int64(next).int32(name.length).int32(entry.type());
    bytes(name).zeros(padded - DIRENT_BYTES - name.length);
    return true;
  }

  private static int padded(byte[] name) {
    return (DIRENT_BYTES + name.length + 7) & ~7;
  }

  /// Returns whether a READDIRPLUS entry with a name of maximum length fits.
  public boolean hasRoomForNode(int room) {
    return end - HEADER + ENTRY_BYTES + DIRENT_BYTES + NAME_BYTES_MAX + 1 <= room;
  }

  /// Encodes the node part of a READDIRPLUS entry that the kernel may use without a lookup.
  public void listed(long node, NodeAttributes attributes) {
    listedAt.add(end);
    entry(node, attributes);
  }

  /// Encodes the node part of a READDIRPLUS entry with no file type. The kernel lists the entry,
  /// rejects the node, and immediately sends a FORGET for `markerId`.
  public void receipt(long number) {
    int64(number).zeros(ENTRY_BYTES - Long.BYTES);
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
      return ENTRY_BYTES + padded(name.getBytes(StandardCharsets.UTF_8));
    }
  }

  /// Encodes `fuse_statfs_out`.
  public Reply room(long blocks, long free, long files, int blockBytes) {
    int64(blocks).int64(free).int64(free).int64(files).int64(Integer.MAX_VALUE);
    return int32(blockBytes).int32(NAME_BYTES_MAX).int32(blockBytes).zeros(28);
  }
}
