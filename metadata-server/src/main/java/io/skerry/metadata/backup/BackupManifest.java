package io.skerry.metadata.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.metadata.state.LogPosition;
import io.skerry.store.StoreKeys.BackupKey;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The last object written for a backup in an external store. It is not authenticated, but the
/// objects that it names are.
///
/// @param createdMillis as in the [BackupHeader]
/// @param position the state of the root group in the backup
/// @param attempt distinguishes these objects from those of failed attempts at the same backup
/// @param objects the number of objects that hold the metadata
public record BackupManifest(
    BackupKey key, long createdMillis, LogPosition position, String attempt, int objects) {
  private static final Pattern TEXT =
      Pattern.compile(
          """
          created=(\\d{1,18})
          timeline=([0-9a-f]{16})
          index=(\\d{1,18})
          attempt=([0-9a-f]{16})
          objects=(\\d{1,9})
          """);

  /// @throws IOException if the manifest is corrupt
  static BackupManifest decode(BackupKey key, byte[] bytes) throws IOException {
    Matcher fields = TEXT.matcher(new String(bytes, UTF_8));
    if (!fields.matches()) {
      throw new InvalidBackupException(Long.toString(key.id()), "its manifest is corrupt");
    }
    return new BackupManifest(
        key,
        Long.parseLong(fields.group(1)),
        new LogPosition(
            HexFormat.fromHexDigitsToLong(fields.group(2)), Long.parseLong(fields.group(3))),
        fields.group(4),
        Integer.parseInt(fields.group(5)));
  }

  byte[] encode() {
    return String.format(
            Locale.ROOT,
            "created=%d\ntimeline=%016x\nindex=%d\nattempt=%s\nobjects=%d\n",
            createdMillis,
            position.timeline(),
            position.index(),
            attempt,
            objects)
        .getBytes(UTF_8);
  }

  /// Returns the key of a metadata object. They are numbered from 1.
  String object(int number) {
    return key.prefix() + String.format(Locale.ROOT, "%s-%06d", attempt, number);
  }

  /// Returns whether an object is part of the backup.
  boolean includes(String object) {
    return object.equals(key.manifest()) || object.startsWith(key.prefix() + attempt + '-');
  }

  BackupManifest withNextObject() {
    return new BackupManifest(key, createdMillis, position, attempt, objects + 1);
  }
}
