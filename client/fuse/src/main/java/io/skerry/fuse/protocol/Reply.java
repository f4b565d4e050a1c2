package io.skerry.fuse.protocol;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The answer to one request, written from front to back. One for each thread, used again and
/// again.
public final class Reply {
  private static final int HEADER = 16;
  private static final int MAX_KEPT_NANOS = 999_999_999;
  private static final int BLOCK_BYTES = 512;

  /// What programs are told to read and write at once.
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

  /// Until when the kernel may keep the attributes that are written next.
  private long attributesUntilNanos;

  /// Whose they are, or 0.
  private long keptNode;

  /// Where it says so.
  private long keptAt;

  /// Present if the kernel may keep the name.
  private Optional<Runnable> nameSent = Optional.empty();

  private long nameUntilNanos;

  /// Where the nodes of a listing begin that it may keep with their names.
  private final List<Long> listedAt = new ArrayList<>();

  /// @param out room for the largest answer
  /// @param staleness how long the kernel may answer from what it was told
  Reply(MemorySegment out, Duration staleness) {
    this(out, staleness, new RequestInterrupts());
  }

  /// @param signals of the program that waits for the answer
  Reply(MemorySegment out, Duration staleness, RequestInterrupts signals) {
    this.out = out;
    this.staleness = staleness;
    this.signals = signals;
  }

  /// Those of the program that waits for the answer, if it may wait for long; else none come.
  public RequestInterrupts signals() {
    return signals;
  }

  /// @param now what {@link KernelCache#moment} says before the answer is looked for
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

  /// How often something had been taken back when the request came: {@link KernelCache}.
  public long moment() {
    return moment;
  }

  /// The kernel may answer by itself until then with the attributes that are written next.
  ///
  /// @param untilNanos of {@link System#nanoTime}
  public void keepAttributes(long node, long untilNanos) {
    attributesUntilNanos = untilNanos;
    keptNode = node;
  }

  /// The kernel may keep the name of the {@link #entry} that this answer is, or all that was {@link
  /// #listed}. Not beside staleness.
  ///
  /// @param time less than a second
  /// @param untilNanos of {@link System#nanoTime}; an answer that is sent later does not allow it
  /// @param sent is run when the kernel has the answer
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
      out.set(Layouts.INT, at + NAME_NANOS_AT + Integer.BYTES, nanos); // of the attributes
    }
  }

  /// Whether the kernel keeps everything for a while, whatever becomes of it.
  public boolean mayBeStale() {
    return !staleness.isZero();
  }

  void sent() {
    nameSent.ifPresent(Runnable::run);
  }

  /// Whether the kernel is allowed to keep something because nobody can change it unasked.
  boolean keeps() {
    return keptAt != 0 || nameSent.isPresent();
  }

  /// The node whose attributes it may keep, or 0.
  long keptNode() {
    return keptAt == 0 ? 0 : keptNode;
  }

  /// Allows only what is left now: the kernel counts from when it is told.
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

  /// How long the attributes hold, in nanoseconds below a second, as written at the present place.
  private int attributesNanos() {
    int left = keptNode == 0 ? 0 : left(System.nanoTime());
    if (left == 0) {
      return staleness.toNanosPart();
    }
    keptAt = end;
    return left;
  }

  /// The kernel drops these before it gets the answer, which must be short.
  public void dropFirst(long node, StalePages pages) {
    drop = Optional.of(new Drop(node, pages));
  }

  record Drop(long node, StalePages pages) {}

  Optional<Drop> drop() {
    return drop;
  }

  /// The same for the attributes alone, for which the kernel waits for nothing.
  public void outdateAttributes(long node) {
    outdated = node;
  }

  /// That node, or 0.
  long outdated() {
    return outdated;
  }

  /// What was written so far, for an answer that is sent later and so lets the kernel keep nothing.
  byte[] forLater() {
    keepNothing();
    return out.asSlice(HEADER, end - HEADER).toArray(Layouts.BYTE);
  }

  /// Ends the answer and shows its bytes.
  MemorySegment finished(long unique, int error) {
    long length = error == 0 ? end : HEADER;
    out.set(Layouts.INT, 0, (int) length);
    out.set(Layouts.INT, 4, -error);
    out.set(Layouts.LONG, 8, unique);
    return out.asSlice(0, length);
  }

  /// Where the next bytes of the answer go, for this thread. It holds what earlier answers left.
  public MemorySegment unfilled(int bytes) {
    return out.asSlice(end, bytes);
  }

  /// So many bytes were put into what was {@link #unfilled}.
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

  /// A node that a name leads to.
  public Reply entry(long node, NodeAttributes attributes) {
    int64(node).int64(0);
    int64(staleness.toSeconds()).int64(staleness.toSeconds());
    int32(staleness.toNanosPart());
    int32(attributesNanos());
    return attributes(attributes);
  }

  /// Attributes of a node that the kernel knows.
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

  /// A value of any length, or only its length if there is no room for anything.
  ///
  /// @throws FuseException ERANGE if the room is too small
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

  /// A lock, or that there is none.
  public Reply lock(Operation.LockRange lock) {
    return int64(lock.start()).int64(lock.end()).int32(lock.type().number()).int32(lock.process());
  }

  /// How much was copied. The kernel reads a number of 32 bits and a gap, or one of 64 bits.
  ///
  /// @param bytes less than 4 GiB
  public Reply copied(long bytes) {
    return int64(bytes);
  }

  /// A handle of an open file or directory.
  public Reply opened(long handle, int flags) {
    return int64(handle).int32(flags).int32(0);
  }

  /// One entry of a directory, if it fits into what the kernel has room for.
  ///
  /// @param next where reading goes on after it
  /// @return false if it does not fit; then nothing was written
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

  /// Whether an entry with attributes fits, whatever its name.
  public boolean hasRoomForNode(int room) {
    return end - HEADER + ENTRY_BYTES + DIRENT_BYTES + NAME_BYTES_MAX + 1 <= room;
  }

  /// Stands before an entry of a directory that the kernel is to know without a lookup.
  public void listed(long node, NodeAttributes attributes) {
    listedAt.add(end);
    entry(node, attributes);
  }

  /// Stands before an entry of a directory as a node without a type. The kernel shows the entry,
  /// cannot use the node, and says at once that it forgets this number.
  public void receipt(long number) {
    int64(number).zeros(ENTRY_BYTES - Long.BYTES);
  }

  /// Stands before an entry of a directory of which the kernel is to look up nothing.
  public Reply noNode() {
    return zeros(ENTRY_BYTES);
  }

  /// What a directory shows of an entry.
  ///
  /// @param type as in `d_type`
  public record DirectoryEntry(long inode, String name, int type) {
    /// Of an answer, with a node before it.
    public int bytesWithNode() {
      return ENTRY_BYTES + padded(name.getBytes(StandardCharsets.UTF_8));
    }
  }

  /// Room of a file system.
  public Reply room(long blocks, long free, long files, int blockBytes) {
    int64(blocks).int64(free).int64(free).int64(files).int64(Integer.MAX_VALUE);
    return int32(blockBytes).int32(NAME_BYTES_MAX).int32(blockBytes).zeros(28);
  }
}
