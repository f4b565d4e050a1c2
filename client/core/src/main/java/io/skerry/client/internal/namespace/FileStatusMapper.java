package io.skerry.client.internal.namespace;

import io.skerry.client.FileStatus;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.Optional;

/// Converts protobuf attributes to [FileStatus].
public final class FileStatusMapper {
  private static final long NANOS = 1_000_000_000L;
  private static final Instant FIRST = Instant.ofEpochSecond(Long.MIN_VALUE / NANOS);
  private static final Instant LAST = Instant.ofEpochSecond(Long.MAX_VALUE / NANOS);

  private FileStatusMapper() {}

  public static FileStatus status(RemotePath path, Attributes attributes) {
    return status(path.toString(), path.name(), attributes);
  }

  /// @param name the last path component
  static FileStatus status(String path, String name, Attributes attributes) {
    FileType type = FileType.ofNumber(attributes.getTypeValue());
    return new FileStatus(
        path,
        name,
        type,
        attributes.getMode(),
        attributes.getOwner(),
        attributes.getGroup(),
        attributes.getUid(),
        attributes.getGid(),
        attributes.getSize(),
        attributes.getLinks(),
        instant(attributes.getAtimeNanos()),
        instant(attributes.getMtimeNanos()),
        instant(attributes.getCtimeNanos()),
        attributes.getVersion(),
        type == FileType.SYMBOLIC_LINK ? Optional.of(attributes.getLinkTarget()) : Optional.empty(),
        attributes.getInode(),
        attributes.getDevice(),
        attributes.getAcl(),
        attributes.getHoleBytes());
  }

  /// Returns the status of the synthetic directory `/`.
  public static FileStatus top(int namespaces) {
    return new FileStatus(
        "/",
        "",
        FileType.DIRECTORY,
        0755,
        "root",
        "root",
        0,
        0,
        0,
        2 + namespaces,
        Instant.EPOCH,
        Instant.EPOCH,
        Instant.EPOCH,
        0,
        Optional.empty(),
        0,
        0,
        false,
        0);
  }

  static Instant instant(long nanos) {
    return Instant.ofEpochSecond(Math.floorDiv(nanos, NANOS), Math.floorMod(nanos, NANOS));
  }

  /// Converts to nanoseconds since the epoch, clamped to the years 1677 to 2262. Linux file systems
  /// also clamp; Windows archives can contain timestamps from 1601.
  public static long nanos(Instant instant) {
    Instant near = instant.isBefore(FIRST) ? FIRST : instant.isAfter(LAST) ? LAST : instant;
    return near.getEpochSecond() * NANOS + near.getNano();
  }
}
