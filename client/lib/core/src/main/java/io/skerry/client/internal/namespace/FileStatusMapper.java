package io.skerry.client.internal.namespace;

import io.skerry.client.FileStatus;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.Optional;

/// Converts protobuf attributes to [FileStatus].
public final class FileStatusMapper {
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
        !attributes.getNoExtendedAttributes(),
        attributes.getHoleBytes(),
        attributes.getAclId(),
        attributes.getFromUmask(),
        attributes.getPrivateDespiteMode()
            || ((attributes.getMode() & 077) == 0 && !attributes.getFromUmask()),
        attributes.getHasShares(),
        attributes.getMovedByOther(),
        attributes.hasSharing()
            ? Optional.of(EntrySharingMapper.sharing(attributes.getSharing()))
            : Optional.empty(),
        attributes.hasWriter() ? Optional.of(attributes.getWriter()) : Optional.empty());
  }

  /// Returns a status with the version that the caller wrote. A response may already include
  /// another client's write, which a condition based on this status must detect.
  public static FileStatus written(RemotePath path, Attributes attributes, long version) {
    return status(
        path,
        attributes.getVersion() == version
            ? attributes
            : attributes.toBuilder().setVersion(version).build());
  }

  /// Returns the status of the synthetic directory `/`.
  public static FileStatus clusterRoot(int namespaces) {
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
        false,
        0,
        0);
  }

  static Instant instant(long nanos) {
    return Instant.EPOCH.plusNanos(nanos);
  }
}
