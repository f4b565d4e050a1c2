package io.skerry.console.files;

import io.skerry.client.FileStatus;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.Optional;

/// The attributes of a file that the browser shows.
record FileEntry(
    String path,
    String name,
    FileType type,
    long size,
    Instant modified,
    String owner,
    String group,
    int mode,
    boolean hasAcl,
    Optional<String> target,
    String inode,
    String version) {
  static FileEntry of(FileStatus status) {
    return new FileEntry(
        status.path(),
        status.name(),
        status.type(),
        status.size(),
        status.mtime(),
        status.owner(),
        status.group(),
        status.mode(),
        status.hasAcl(),
        status.linkTarget(),
        Long.toString(status.inode()),
        status.versionId());
  }
}
