package io.skerry.store;

import io.skerry.proto.types.ChunkId;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The keys of a cluster's objects, relative to `PREFIX/CLUSTER/`.
public final class StoreKeys {
  /// The object that names the incarnation that may write and delete.
  public static final String MARKER = "owner";

  /// Used to test permissions; holds no data.
  static final String PROBE = "probe";

  private static final Pattern PACK = Pattern.compile("packs/([0-9a-f]{16})-([0-9a-f]{16})");
  private static final Pattern BACKUP = Pattern.compile("backups/(\\d{1,18})-(\\d{1,18})/[^/]+");

  private StoreKeys() {}

  /// Identifies a backup among those of all incarnations of a cluster.
  public record BackupKey(long incarnation, long id) {
    /// Returns the prefix of the backup's objects.
    public String prefix() {
      return backups() + incarnation + "-" + id + "/";
    }

    public String manifest() {
      return prefix() + "manifest";
    }
  }

  /// Returns the prefix of all packs. Their keys sort like their IDs.
  public static String packs() {
    return "packs/";
  }

  public static String pack(ChunkId id) {
    return packs() + id;
  }

  /// Returns the ID of the pack with this key; empty for any other key.
  public static Optional<ChunkId> parsePack(String key) {
    Matcher id = PACK.matcher(key);
    return id.matches()
        ? Optional.of(
            new ChunkId(
                HexFormat.fromHexDigitsToLong(id.group(1)),
                HexFormat.fromHexDigitsToLong(id.group(2))))
        : Optional.empty();
  }

  /// Returns the prefix of the segments of the withdrawal log.
  public static String withdrawals() {
    return "withdrawals/";
  }

  /// Returns the prefix of all backups.
  public static String backups() {
    return "backups/";
  }

  /// Returns the backup that an object belongs to; empty for any other key.
  public static Optional<BackupKey> parseBackup(String key) {
    Matcher id = BACKUP.matcher(key);
    return id.matches()
        ? Optional.of(new BackupKey(Long.parseLong(id.group(1)), Long.parseLong(id.group(2))))
        : Optional.empty();
  }
}
