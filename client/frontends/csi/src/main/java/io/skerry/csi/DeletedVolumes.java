package io.skerry.csi;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;

/// The directory in which the deleted volumes of a namespace stay for a week, as `NAME@TIME`. The
/// trash cannot do this, because it would also charge each volume for the files that its pods
/// delete.
record DeletedVolumes(FileSystem files, String directory) {
  private static final Duration RETENTION = Duration.ofDays(7);
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  void add(VolumeId id, Instant now) throws SkerryException {
    files.createDirectories(directory, 0700);
    VolumeStore.requireOwn(files.stat(directory));
    String target = directory + '/' + id.name() + '@' + TIME.format(now);
    VolumeStore.unlessMissing(() -> files.rename(id.path(), target, /* replace= */ false));
  }

  /// Deletes the volumes whose week has passed. Entries with other names are not the driver's.
  void expire(Instant now) throws SkerryException {
    if (!files.exists(directory)) {
      return;
    }
    VolumeStore.requireOwn(files.stat(directory));
    for (FileStatus entry : files.list(directory).toList()) {
      if (isExpired(entry.name(), now)) {
        VolumeStore.unlessMissing(() -> files.deleteTree(entry.path()));
      }
    }
  }

  static boolean isExpired(String name, Instant now) {
    try {
      Instant deleted = TIME.parse(name.substring(name.indexOf('@') + 1), Instant::from);
      return deleted.plus(RETENTION).isBefore(now);
    } catch (DateTimeParseException e) {
      return false;
    }
  }
}
