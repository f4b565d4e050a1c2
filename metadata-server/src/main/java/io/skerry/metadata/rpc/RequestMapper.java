package io.skerry.metadata.rpc;

import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.rules.lock.LockRequest;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.Precondition;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.PreconditionInfo;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Validates protobuf request fields and converts them to domain types. Invalid input throws
/// [RpcException].
public final class RequestMapper {
  /// Maximum length of a path relative to its base inode, including separators.
  static final int MAX_PATH_BYTES = 4_096;

  /// Longer targets cannot be read through a FUSE mount.
  private static final int MAX_LINK_TARGET_BYTES = 4_095;

  /// Maximum number of chunks allocated per call.
  static final int MAX_CHUNKS = 256;

  private static final int MAX_MODE = 07777;

  /// One third of the time within which a revoked permission must take effect (P5).
  public static final int MAX_STALENESS_MILLIS = 20_000;

  private RequestMapper() {}

  /// A superuser's path may have any length: users can exceed the limit by moving directories, and
  /// a restore or failback must reach the result.
  public static FileTarget target(FileRef file, Namespace namespace, Caller caller) {
    InodeId base = file.getBase() == 0 ? InodeId.ROOT : inode(file.getBase());
    List<Name> names = new ArrayList<>(file.getNamesCount());
    long bytes = 0;
    for (String text : file.getNamesList()) {
      Name name = name(text);
      names.add(name);
      bytes += name.bytes() + 1L;
      if (bytes > MAX_PATH_BYTES && !caller.superuser()) {
        throw new RpcException(
            ErrorCode.NAME_TOO_LONG, "path is longer than " + MAX_PATH_BYTES + " bytes");
      }
    }
    FileTarget target = new FileTarget(namespace.id(), base, names, file.getFollow());
    if (file.getBoundaryInode() != 0) {
      if (Integer.toUnsignedLong(file.getBoundaryDepth()) > names.size()) {
        throw RpcException.invalid("the boundary is deeper than the path");
      }
      target =
          target.beneath(
              new FileTarget.Boundary(file.getBoundaryDepth(), inode(file.getBoundaryInode())));
    }
    if (file.getExpectedInode() == 0 && file.getExpectedParent() == 0 && !file.hasPrecondition()) {
      return target;
    }
    if (names.isEmpty()) {
      throw RpcException.invalid("an expected inode requires a non-empty path");
    }
    FileTarget pinned =
        target.expecting(expected(file.getExpectedInode()), expected(file.getExpectedParent()));
    return file.hasPrecondition() ? pinned.onlyIf(precondition(file.getPrecondition())) : pinned;
  }

  public static Precondition precondition(PreconditionInfo condition) {
    return new Precondition(
        inode(condition.getInode()),
        condition.getVersion(),
        condition.hasCtimeNanos()
            ? OptionalLong.of(condition.getCtimeNanos())
            : OptionalLong.empty());
  }

  private static Optional<InodeId> expected(long id) {
    return id == 0 ? Optional.empty() : Optional.of(inode(id));
  }

  public static InodeId inode(long id) {
    if (id <= 0) {
      throw RpcException.invalid("invalid inode ID " + Long.toUnsignedString(id));
    }
    return new InodeId(id);
  }

  public static Name name(String text) {
    try {
      return new Name(text);
    } catch (IllegalArgumentException e) {
      throw new RpcException(
          Name.validate(text).orElseThrow(), '"' + sanitize(text) + "\" is not a valid name");
    }
  }

  /// Makes untrusted text safe for messages by replacing control characters and truncating it.
  public static String sanitize(String text) {
    String printable = text.replaceAll("\\p{Cntrl}", "?");
    return printable.length() <= 64 ? printable : printable.substring(0, 64) + "...";
  }

  /// Returns the staleness bound that the caller requested, or empty for a linearizable read.
  public static Optional<Duration> staleness(boolean allowed, int millis) {
    if (allowed && (millis < 0 || millis > MAX_STALENESS_MILLIS)) {
      throw RpcException.invalid("staleness must be between 0 and " + MAX_STALENESS_MILLIS + " ms");
    }
    return allowed ? Optional.of(Duration.ofMillis(millis)) : Optional.empty();
  }

  public static RequestKey request(RequestId id) {
    if (id.getSession() <= 0 || id.getNumber() <= 0 || id.getAcknowledgedBelow() < 0) {
      throw RpcException.invalid("a mutation requires a session and a request number");
    }
    return new RequestKey(
        id.getSession(), id.getNumber(), id.getAcknowledgedBelow(), id.getFencingToken());
  }

  public static LockRequest lock(io.skerry.proto.rpc.LockInfo lock, long session) {
    Lock.Kind kind =
        switch (lock.getKind()) {
          case LOCK_RANGE -> Lock.Kind.RANGE;
          case LOCK_FILE -> Lock.Kind.FILE;
          case LOCK_SHARED_MEMORY -> Lock.Kind.SHARED_MEMORY;
          default -> throw RpcException.invalid("missing lock kind");
        };
    if (session <= 0 || lock.getStart() < 0 || lock.getEnd() < lock.getStart()) {
      throw RpcException.invalid("a lock requires a session and a valid byte range");
    }
    Lock.Range range =
        kind == Lock.Kind.FILE ? Lock.Range.ALL : new Lock.Range(lock.getStart(), lock.getEnd());
    Lock.Owner owner = new Lock.Owner(session, kind, lock.getOwner());
    return new LockRequest(owner, range, lock.getExclusive(), lock.getPid());
  }

  public static io.skerry.proto.rpc.LockInfo lock(Lock lock) {
    return io.skerry.proto.rpc.LockInfo.newBuilder()
        .setKindValue(lock.owner().kind().number())
        .setOwner(lock.owner().number())
        .setStart(lock.range().start())
        .setEnd(lock.range().end())
        .setExclusive(lock.exclusive())
        .setPid(lock.process())
        .build();
  }

  public static int mode(int mode) {
    if (mode < 0 || mode > MAX_MODE) {
      throw RpcException.invalid(
          "mode " + Integer.toOctalString(mode) + " contains bits other than permission bits");
    }
    return mode;
  }

  public static Mode mode(int bits, int umask) {
    return new Mode(mode(bits), mode(umask));
  }

  public static FileType specialFileType(io.skerry.proto.rpc.FileType type) {
    return switch (type) {
      case FIFO -> FileType.FIFO;
      case SOCKET -> FileType.SOCKET;
      case CHARACTER_DEVICE -> FileType.CHARACTER_DEVICE;
      case BLOCK_DEVICE -> FileType.BLOCK_DEVICE;
      default -> throw RpcException.invalid(type + " is not a FIFO, socket or device");
    };
  }

  public static int chunkCount(int count) {
    if (count < 0 || count > MAX_CHUNKS) {
      throw RpcException.invalid("a request can allocate at most " + MAX_CHUNKS + " chunks");
    }
    return count;
  }

  public static String linkTarget(String target) {
    int length = target.getBytes(StandardCharsets.UTF_8).length;
    if (length == 0 || target.indexOf('\0') >= 0) {
      throw RpcException.invalid("symbolic link target is empty or contains a NUL character");
    }
    if (length > MAX_LINK_TARGET_BYTES) {
      throw new RpcException(
          ErrorCode.NAME_TOO_LONG,
          "symbolic link target is longer than " + MAX_LINK_TARGET_BYTES + " bytes");
    }
    return target;
  }

  public static long size(long size) {
    if (size < 0) {
      throw new RpcException(
          ErrorCode.FILE_TOO_LARGE, "file size out of range: " + Long.toUnsignedString(size));
    }
    return size;
  }

  public static ChunkId chunk(io.skerry.proto.rpc.ChunkId id) {
    return new ChunkId(id.getHigh(), id.getLow());
  }

  public static io.skerry.proto.rpc.ChunkId chunk(ChunkId id) {
    return io.skerry.proto.rpc.ChunkId.newBuilder().setHigh(id.high()).setLow(id.low()).build();
  }

  public static IdRange range(io.skerry.proto.rpc.IdRange range) {
    try {
      return new IdRange(range.getFirst(), range.getLast());
    } catch (IllegalArgumentException e) {
      throw RpcException.invalid(String.valueOf(e.getMessage()));
    }
  }

  public static io.skerry.proto.rpc.IdRange range(IdRange range) {
    return io.skerry.proto.rpc.IdRange.newBuilder()
        .setFirst(range.first())
        .setLast(range.last())
        .build();
  }

  /// Converts an unsigned number of seconds, where 0 selects the default.
  public static Duration seconds(int seconds, Duration defaultValue) {
    return seconds == 0 ? defaultValue : Duration.ofSeconds(Integer.toUnsignedLong(seconds));
  }
}
