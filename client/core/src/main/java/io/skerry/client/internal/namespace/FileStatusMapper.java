package io.skerry.client.internal.namespace;

import io.skerry.client.FileStatus;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.Optional;

/// Attributes on the wire as the status that users see.
public final class FileStatusMapper {
  private static final long NANOS = 1_000_000_000L;
  private static final Instant FIRST = Instant.ofEpochSecond(Long.MIN_VALUE / NANOS);
  private static final Instant LAST = Instant.ofEpochSecond(Long.MAX_VALUE / NANOS);

  private FileStatusMapper() {}

  /// The status of the file that was asked for by this path.
  public static FileStatus status(RemotePath path, Attributes attributes) {
    return status(path.toString(), path.name(), attributes);
  }

  /// @param name the last one of the path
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

  /// The directory "/", which exists without being stored.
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

  /// Nanoseconds since the epoch, UTC. What lies before 1677 or after 2262 becomes the nearest time
  /// that there is, as on a disk of Linux: archives of Windows have files of 1601.
  public static long nanos(Instant instant) {
    Instant near = instant.isBefore(FIRST) ? FIRST : instant.isAfter(LAST) ? LAST : instant;
    return near.getEpochSecond() * NANOS + near.getNano();
  }
}
