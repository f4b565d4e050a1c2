package io.skerry.metadata.backup;

import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.state.LogPosition;
import io.skerry.store.ObjectStore;
import io.skerry.store.ObjectSummary;
import io.skerry.store.StoreException;
import io.skerry.store.StoreKeys;
import io.skerry.store.StoreKeys.BackupKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads and writes the metadata of the backups in an external store. Each consists of the bytes of
/// a [BackupFile], split into objects, and a [BackupManifest]. Methods block. Thread-safe.
public final class StoredBackups {
  private static final Logger LOG = LoggerFactory.getLogger(StoredBackups.class);
  private static final SecureRandom RANDOM = new SecureRandom();

  /// Target object size. The part that reaches it is the last one in the object.
  private static final int OBJECT_BYTES = 16 << 20;

  private static final int LIST_PAGE_SIZE = 1_000;

  private final ObjectStore store;
  private final int objectBytes;

  public StoredBackups(ObjectStore store) {
    this(store, OBJECT_BYTES);
  }

  StoredBackups(ObjectStore store, int objectBytes) {
    this.store = store;
    this.objectBytes = objectBytes;
  }

  /// Returns where the objects of a backup to an external store are.
  public static BackupKey keyOf(Backup backup) {
    return new BackupKey(Long.parseLong(backup.location()), backup.id());
  }

  /// Returns the backups that have a manifest, oldest first.
  public List<BackupKey> list() throws StoreException {
    return objects().entrySet().stream()
        .filter(backup -> backup.getValue().contains(backup.getKey().manifest()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Like [#list], without the backups that the cluster retains in this store.
  public List<BackupKey> listExcept(List<Backup> retained, int storeId) throws StoreException {
    List<BackupKey> known =
        retained.stream().filter(it -> it.store() == storeId).map(StoredBackups::keyOf).toList();
    return list().stream().filter(key -> !known.contains(key)).toList();
  }

  /// @throws IOException with a user-facing message, if the manifest is missing or corrupt
  public BackupManifest manifest(BackupKey key) throws IOException {
    return BackupManifest.decode(key, store.get(key.manifest()));
  }

  /// Opens a backup and unwraps its key. Buffers one object at a time.
  ///
  /// @throws IOException with a user-facing message, if the backup is unreadable or was encrypted
  ///   with a different master key
  public BackupFile open(BackupKey key, KeyStore masterKeys) throws IOException {
    String name = Long.toString(key.id());
    BackupFile backup = BackupFile.open(name, new ObjectSequence(manifest(key)), masterKeys);
    if (!keyOf(backup.header()).equals(key)) {
      backup.close();
      throw new InvalidBackupException(name, "its objects belong to another backup");
    }
    return backup;
  }

  private static BackupKey keyOf(BackupHeader header) {
    return new BackupKey(header.incarnation(), header.id());
  }

  /// Writes a backup, unless an earlier attempt has already written all of it.
  ///
  /// @param scan starts with the root group
  /// @param isWanted checked before each object; if false, the call fails
  void write(BackupScan scan, BooleanSupplier isWanted) throws IOException {
    BackupKey key = keyOf(scan.header());
    long created = scan.header().createdMillis();
    if (store.stat(key.manifest()).isPresent()) {
      if (manifest(key).createdMillis() == created) {
        return;
      }
      store.delete(key.manifest()); // it predates the latest request for this backup
    }
    String attempt = HexFormat.of().toHexDigits(RANDOM.nextLong());
    LogPosition position = LogPosition.of(scan.sources().getFirst().rows());
    BackupManifest manifest = new BackupManifest(key, created, position, attempt, 0);
    try {
      while (!scan.isFinished()) {
        manifest = manifest.withNextObject();
        put(manifest.object(manifest.objects()), nextObject(scan), isWanted);
      }
    } catch (IOException | RuntimeException e) {
      discard(manifest);
      throw e;
    }
    put(key.manifest(), manifest.encode(), isWanted);
  }

  private byte[] nextObject(BackupScan scan) throws IOException {
    ByteArrayOutputStream object = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(object);
    while (!scan.isFinished() && object.size() < objectBytes) {
      byte[] part = scan.next();
      out.writeInt(part.length);
      out.write(part);
    }
    return object.toByteArray();
  }

  private void put(String key, byte[] bytes, BooleanSupplier isWanted) throws IOException {
    if (!isWanted.getAsBoolean()) {
      throw new IOException("the backup was released, or the leader changed");
    }
    store.put(key, bytes, bytes.length, /* overwrite= */ false);
  }

  private void discard(BackupManifest failed) {
    try {
      for (int number = 1; number <= failed.objects(); number++) {
        store.delete(failed.object(number));
      }
    } catch (StoreException e) {
      LOG.atDebug().setCause(e).log("objects of a failed backup remain until it is pruned");
    }
  }

  /// Deletes obsolete backups, and what failed attempts at the complete ones left behind.
  void prune(Predicate<BackupKey> isObsolete, Set<BackupKey> complete) throws IOException {
    for (Map.Entry<BackupKey, List<String>> backup : objects().entrySet()) {
      BackupKey key = backup.getKey();
      List<String> garbage = new ArrayList<>();
      if (isObsolete.test(key)) {
        garbage.addAll(backup.getValue().reversed()); // the manifest first
      } else if (complete.contains(key) && hasSeveralAttempts(key, backup.getValue())) {
        BackupManifest manifest = manifest(key);
        if (backup.getValue().contains(manifest.object(1))) { // or else the manifest is corrupt
          backup.getValue().stream().filter(it -> !manifest.includes(it)).forEach(garbage::add);
        }
      }
      for (String object : garbage) {
        store.delete(object);
      }
    }
  }

  private static boolean hasSeveralAttempts(BackupKey key, List<String> objects) {
    return objects.contains(key.manifest())
        && objects.stream()
                .filter(object -> !object.equals(key.manifest()))
                .map(object -> object.substring(0, object.lastIndexOf('-')))
                .distinct()
                .count()
            > 1;
  }

  /// Returns the keys of each backup's objects, in order.
  private Map<BackupKey, List<String>> objects() throws StoreException {
    Map<BackupKey, List<String>> backups =
        new TreeMap<>(
            Comparator.comparingLong(BackupKey::incarnation).thenComparingLong(BackupKey::id));
    String after = "";
    while (true) {
      List<ObjectSummary> page = store.list(StoreKeys.backups(), after, LIST_PAGE_SIZE);
      for (ObjectSummary object : page) {
        StoreKeys.parseBackup(object.key())
            .ifPresent(
                key -> backups.computeIfAbsent(key, _ -> new ArrayList<>()).add(object.key()));
      }
      if (page.size() < LIST_PAGE_SIZE) {
        return backups;
      }
      after = page.getLast().key();
    }
  }

  /// The concatenated metadata objects of a backup.
  private final class ObjectSequence extends InputStream {
    private final BackupManifest manifest;
    private InputStream current = InputStream.nullInputStream();
    private int fetched;

    ObjectSequence(BackupManifest manifest) {
      this.manifest = manifest;
    }

    @Override
    public int read() throws IOException {
      return fetchIfEmpty().read();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      return fetchIfEmpty().read(target, offset, length);
    }

    private InputStream fetchIfEmpty() throws IOException {
      while (current.available() == 0 && fetched < manifest.objects()) {
        current = new ByteArrayInputStream(store.get(manifest.object(fetched + 1)));
        fetched++;
      }
      return current;
    }
  }
}
