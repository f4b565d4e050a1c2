package io.skerry.metadata.backup;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.store.Directories;
import io.skerry.proto.files.DurableFiles;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.LongUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The files of one cluster incarnation's scheduled backups, named
/// `CLUSTER-INCARNATION-TIME-ID.skerry`. Other files are never touched, so servers and clusters may
/// share a directory.
///
/// @param reserve maps the size of the file system to the bytes that must remain free
public record BackupDirectory(
    Path path, String cluster, long incarnation, KeyStore masterKeys, LongUnaryOperator reserve) {
  private static final String PARTIAL = ".part";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /// The directory may be on the metadata disk, so backups stop at twice the free space at which
  /// the server would reject writes.
  public static BackupDirectory of(MetadataConfig config, KeyStore masterKeys) {
    return new BackupDirectory(
        config.backupDir().toAbsolutePath(),
        config.cluster(),
        config.incarnation(),
        masterKeys,
        total -> 2 * Math.min(config.minFreeSpace().bytes(), total / 10));
  }

  /// Creates the directory but not its parents, whose absence suggests an unmounted volume.
  void prepare() throws IOException {
    if (!Files.isDirectory(path)) {
      Files.createDirectory(path, mode("rwx------"));
      DurableFiles.sync(Directories.parent(path));
    }
    requireSpace(Files.getFileStore(path), 0);
  }

  /// Writes a backup, which gets its final name only after it has been synced and read back.
  Path write(Backup backup, BackupScan scan) throws IOException {
    String time = TIME.format(Instant.ofEpochMilli(backup.createdAtMillis()));
    String name = prefix() + time + '-' + backup.id() + ".skerry";
    Path partial = Files.createFile(path.resolve(name + PARTIAL), mode("rw-------"));
    try {
      copy(scan, partial);
      verify(partial);
      Path file = path.resolve(name);
      DurableFiles.rename(partial, file);
      return file;
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private void copy(BackupScan scan, Path file) throws IOException {
    FileStore disk = Files.getFileStore(path);
    try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        DataOutputStream out = new DataOutputStream(Channels.newOutputStream(channel))) {
      while (!scan.isFinished()) {
        byte[] part = scan.next();
        requireSpace(disk, part.length);
        out.writeInt(part.length);
        out.write(part);
      }
      channel.force(true);
    }
  }

  private void verify(Path file) throws IOException {
    try (BackupFile backup = BackupFile.open(file, masterKeys)) {
      while (backup.next().isPresent()) {
        // Reading authenticates and decodes each part.
      }
    } catch (IOException e) {
      throw new IOException("the written file failed verification", e);
    }
  }

  private void requireSpace(FileStore disk, long bytes) throws IOException {
    long free = disk.getUsableSpace();
    long reserved = reserve.applyAsLong(disk.getTotalSpace());
    if (free - bytes < reserved) {
      throw new IOException(
          "the disk is too full: %d MiB are free, and backups leave %d MiB unused"
              .formatted(free >> 20, reserved >> 20));
    }
  }

  /// Deletes the files of released backups, except for complete files that no newer scheduled
  /// backup supersedes. The arguments may be stale if they come from the same state.
  ///
  /// @param lastId the highest backup ID issued
  void prune(List<Backup> retained, long lastId) throws IOException {
    long newest =
        retained.stream().filter(Backup::isScheduled).mapToLong(Backup::id).max().orElse(0);
    Pattern own =
        Pattern.compile(Pattern.quote(prefix()) + "\\d{8}T\\d{6}Z-(\\d{1,18})\\.skerry(\\.part)?");
    for (Path file : Directories.list(path)) {
      Matcher name = own.matcher(file.getFileName().toString());
      if (name.matches()) {
        long id = Long.parseLong(name.group(1));
        boolean obsolete = name.group().endsWith(PARTIAL) ? id <= lastId : id < newest;
        if (obsolete && retained.stream().noneMatch(it -> it.id() == id)) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  private String prefix() {
    return cluster + '-' + Long.toHexString(incarnation) + '-';
  }

  private static FileAttribute<?> mode(String permissions) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
  }
}
