package io.skerry.fuse.protocol;

import io.skerry.fuse.protocol.Operation.ForgetEntry;
import io.skerry.fuse.protocol.Operation.LockRange;
import io.skerry.fuse.protocol.Operation.LockType;
import io.skerry.fuse.protocol.Operation.TimeChange;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Decodes request bodies according to the layouts in linux/fuse.h.
final class OperationDecoder {
  private static final int SET_MODE = 1;
  private static final int SET_UID = 1 << 1;
  private static final int SET_GID = 1 << 2;
  private static final int SET_SIZE = 1 << 3;
  private static final int SET_ATIME = 1 << 4;
  private static final int SET_MTIME = 1 << 5;
  private static final int HAS_HANDLE = 1 << 6;
  private static final int ATIME_NOW = 1 << 7;
  private static final int MTIME_NOW = 1 << 8;
  private static final int FUSE_WRITE_CACHE = 1;
  private static final int NANOS_PER_SECOND = 1_000_000_000;
  private static final int FUSE_LK_FLOCK = 1;
  private static final int SEEK_DATA = 3;
  private static final int SEEK_HOLE = 4;

  /// More entries than fit in the largest request.
  private static final int MAX_FORGET_ENTRIES = 1 << 17;

  /// The kernel sets the lock owner only on reads that bypass the page cache.
  private static final int FUSE_READ_LOCKOWNER = 2;

  private OperationDecoder() {}

  /// @return the operation, or empty if the opcode is not supported
  /// @throws FuseException EINVAL if the body is truncated or invalid, EILSEQ if a name is not
  ///   UTF-8
  static Optional<Operation> decode(Opcode opcode, MemorySegment body) throws FuseException {
    RequestBody in = new RequestBody(body);
    @Nullable Operation operation =
        switch (opcode) {
          case LOOKUP -> new Operation.Lookup(in.text());
          case FORGET -> new Operation.Forget(in.int64());
          case BATCH_FORGET -> batchForget(in);
          case GETATTR -> new Operation.GetAttributes();
          case SETATTR -> setAttributes(in);
          case READLINK -> new Operation.ReadLink();
          case SYMLINK -> new Operation.MakeSymbolicLink(in.text(), in.text());
          case MKNOD, MKDIR, CREATE, TMPFILE -> create(opcode, in);
          case UNLINK -> new Operation.Unlink(in.text());
          case RMDIR -> new Operation.RemoveDirectory(in.text());
          case RENAME, RENAME2 -> rename(opcode, in);
          case LINK -> new Operation.Link(in.int64(), in.text());
          case OPEN -> new Operation.Open(in.int32());
          case READ, READDIR, READDIRPLUS -> read(opcode, in);
          case WRITE -> write(in);
          case FLUSH -> flush(in);
          case RELEASE -> new Operation.Release(in.int64());
          case GETLK, SETLK, SETLKW -> lock(opcode, in);
          case FSYNC -> new Operation.Sync(in.int64());
          case FALLOCATE -> new Operation.Allocate(in.int64(), in.int64(), in.int64(), in.int32());
          case LSEEK -> seek(in);
          case COPY_FILE_RANGE, COPY_FILE_RANGE_64 -> copyRange(in);
          case OPENDIR -> new Operation.OpenDirectory();
          case RELEASEDIR -> new Operation.ReleaseDirectory(in.int64());
          case FSYNCDIR -> new Operation.SyncDirectory();
          case STATFS -> new Operation.StatFileSystem();
          case ACCESS -> new Operation.Access(in.int32());
          case GETXATTR, SETXATTR, LISTXATTR, REMOVEXATTR -> extendedAttribute(opcode, in);
          case INTERRUPT -> new Operation.Interrupt(in.int64());
          case DESTROY -> new Operation.Destroy();
          case INIT, BMAP, IOCTL, POLL, NOTIFY_REPLY, SETUPMAPPING, REMOVEMAPPING, SYNCFS, STATX ->
              null;
        };
    return Optional.ofNullable(operation);
  }

  private static Operation batchForget(RequestBody in) throws FuseException {
    int count = in.int32();
    in.skip(4);
    if (count < 0 || count > MAX_FORGET_ENTRIES) {
      throw new FuseException(Errno.EINVAL);
    }
    List<ForgetEntry> nodes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      nodes.add(new ForgetEntry(in.int64(), in.int64()));
    }
    return new Operation.BatchForget(nodes);
  }

  private static Operation setAttributes(RequestBody in) throws FuseException {
    int valid = in.int32();
    in.skip(4);
    long handle = in.int64();
    long size = in.int64();
    in.skip(8);
    long atime = in.int64();
    long mtime = in.int64();
    in.skip(8);
    int atimeNanos = in.int32();
    int mtimeNanos = in.int32();
    in.skip(4);
    int mode = in.int32();
    in.skip(4);
    int uid = in.int32();
    int gid = in.int32();
    return new Operation.SetAttributes(
        (valid & HAS_HANDLE) != 0 ? OptionalLong.of(handle) : OptionalLong.empty(),
        (valid & SET_MODE) != 0 ? OptionalInt.of(mode) : OptionalInt.empty(),
        (valid & SET_UID) != 0 ? OptionalInt.of(uid) : OptionalInt.empty(),
        (valid & SET_GID) != 0 ? OptionalInt.of(gid) : OptionalInt.empty(),
        (valid & SET_SIZE) != 0 ? OptionalLong.of(size) : OptionalLong.empty(),
        time(valid, SET_ATIME, ATIME_NOW, atime, atimeNanos),
        time(valid, SET_MTIME, MTIME_NOW, mtime, mtimeNanos));
  }

  private static Optional<TimeChange> time(
      int valid, int setFlag, int nowFlag, long seconds, int nanos) throws FuseException {
    if ((valid & setFlag) == 0) {
      return Optional.empty();
    }
    if ((valid & nowFlag) != 0) {
      return Optional.of(new TimeChange(Optional.empty()));
    }
    if (nanos < 0 || nanos >= NANOS_PER_SECOND) {
      throw new FuseException(Errno.EINVAL);
    }
    long clamped = Math.clamp(seconds, Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond());
    return Optional.of(new TimeChange(Optional.of(Instant.ofEpochSecond(clamped, nanos))));
  }

  private static Operation create(Opcode opcode, RequestBody in) throws FuseException {
    if (opcode == Opcode.CREATE || opcode == Opcode.TMPFILE) {
      int flags = in.int32();
      int mode = in.int32();
      int umask = in.int32();
      in.skip(4);
      return opcode == Opcode.CREATE
          ? new Operation.Create(in.text(), flags, mode, umask)
          : new Operation.CreateUnnamed(flags, mode, umask);
    }
    int mode = in.int32();
    if (opcode == Opcode.MKDIR) {
      int umask = in.int32();
      return new Operation.MakeDirectory(in.text(), mode, umask);
    }
    int device = in.int32();
    int umask = in.int32();
    in.skip(4);
    return new Operation.MakeNode(in.text(), mode, umask, device);
  }

  private static Operation rename(Opcode opcode, RequestBody in) throws FuseException {
    long parent = in.int64();
    int flags = 0;
    if (opcode == Opcode.RENAME2) {
      flags = in.int32();
      in.skip(4);
    }
    return new Operation.Rename(in.text(), parent, in.text(), flags);
  }

  private static Operation read(Opcode opcode, RequestBody in) throws FuseException {
    long handle = in.int64();
    long offset = in.int64();
    int size = in.int32();
    if (offset < 0 || size < 0) {
      throw new FuseException(Errno.EINVAL);
    }
    return opcode == Opcode.READ
        ? new Operation.Read(handle, offset, size, (in.int32() & FUSE_READ_LOCKOWNER) != 0)
        : new Operation.ReadDirectory(handle, offset, size, opcode == Opcode.READDIRPLUS);
  }

  private static Operation write(RequestBody in) throws FuseException {
    long handle = in.int64();
    long offset = in.int64();
    int size = in.int32();
    int writeFlags = in.int32();
    in.skip(8);
    int flags = in.int32();
    in.skip(4);
    if (offset < 0 || offset > Long.MAX_VALUE - Integer.MAX_VALUE) {
      throw new FuseException(Errno.EINVAL);
    }
    // Write-back of mapped pages is positional, even through an O_APPEND handle.
    boolean mapped = (writeFlags & FUSE_WRITE_CACHE) != 0;
    boolean append = (flags & OpenFlags.APPEND) != 0 && !mapped;
    boolean sync = (flags & OpenFlags.SYNC) != 0;
    boolean uncached = (flags & OpenFlags.O_DIRECT) != 0;
    return new Operation.Write(handle, offset, append, sync, uncached, mapped, in.bytes(size));
  }

  private static Operation flush(RequestBody in) throws FuseException {
    long handle = in.int64();
    in.skip(8);
    return new Operation.Flush(handle, in.int64());
  }

  private static Operation lock(Opcode opcode, RequestBody in) throws FuseException {
    long handle = in.int64();
    long owner = in.int64();
    long start = in.int64();
    long end = in.int64();
    int type = in.int32();
    int pid = in.int32();
    int lockFlags = in.int32();
    if (start < 0 || end < start) {
      throw new FuseException(Errno.EINVAL);
    }
    LockRange lock = new LockRange(start, end, lockType(type), pid);
    return opcode == Opcode.GETLK
        ? new Operation.GetLock(handle, owner, lock)
        : new Operation.SetLock(
            handle, owner, lock, (lockFlags & FUSE_LK_FLOCK) != 0, opcode == Opcode.SETLKW);
  }

  private static LockType lockType(int number) throws FuseException {
    for (LockType type : LockType.values()) {
      if (type.number() == number) {
        return type;
      }
    }
    throw new FuseException(Errno.EINVAL);
  }

  private static Operation seek(RequestBody in) throws FuseException {
    long handle = in.int64();
    long offset = in.int64();
    int whence = in.int32();
    if (whence != SEEK_DATA && whence != SEEK_HOLE) {
      throw new FuseException(Errno.EINVAL);
    }
    return new Operation.Seek(handle, offset, whence == SEEK_HOLE);
  }

  private static Operation copyRange(RequestBody in) throws FuseException {
    long handle = in.int64();
    long offset = in.int64();
    in.skip(8); // nodeid_out
    long targetHandle = in.int64();
    long targetOffset = in.int64();
    long length = in.int64();
    if (offset < 0 || targetOffset < 0 || length < 0) {
      throw new FuseException(Errno.EINVAL);
    }
    return new Operation.CopyRange(handle, offset, targetHandle, targetOffset, length);
  }

  private static Operation extendedAttribute(Opcode opcode, RequestBody in) throws FuseException {
    if (opcode == Opcode.REMOVEXATTR) {
      return new Operation.RemoveExtendedAttribute(in.text());
    }
    int size = in.int32();
    int flags = in.int32();
    if (opcode == Opcode.LISTXATTR) {
      return new Operation.ListExtendedAttributes(size);
    }
    String name = in.text();
    if (opcode == Opcode.GETXATTR) {
      return new Operation.GetExtendedAttribute(name, size);
    }
    return new Operation.SetExtendedAttribute(name, in.bytes(size), flags);
  }
}
