package io.skerry.sync.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.sync.internal.state.Database;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An encrypted, transactional store of small text records and of blocks of file content.
///
/// All records are kept in memory. An encrypted header holds the sum of their keyed hashes, so
/// opening detects a record that was removed or replaced by an earlier version. Blocks are
/// authenticated when they are read.
///
/// Thread-safe. Methods that are not synchronized must be called inside a transaction.
final class RecordStore implements Closeable {
  private static final int FORMAT = 1;
  private static final int SHRINK_BLOCKS = 16;
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE records (id PRIMARY KEY, value) WITHOUT ROWID",
          "CREATE TABLE blocks (content, number, value, PRIMARY KEY (content, number))");
  private static final byte[] HEADER_ID = {0};
  private static final String EPOCHS = "epoch/";

  /// Identifies a commit.
  ///
  /// @param epoch chosen at random on each opening, to distinguish histories that have diverged
  record Revision(long epoch, long sequence) {}

  /// The body of a transaction with a result.
  interface Call<T> {
    T call() throws IOException;
  }

  private final Database database;
  private final StoreCipher cipher;
  private final long epoch = StoreCipher.randomId();
  private final SortedMap<String, String> records = new TreeMap<>();
  private final Deque<Runnable> undo = new ArrayDeque<>();
  private Revision revision = new Revision(0, 0);
  private long checksum;
  private long deletedBlocks;
  private boolean modified;
  private boolean closed;

  private RecordStore(Path file, StoreCipher cipher) throws IOException {
    try {
      database = Database.open(Optional.of(file), FORMAT, SCHEMA);
    } catch (Database.CorruptException e) {
      throw damaged(e);
    }
    this.cipher = cipher;
  }

  static void create(Path file, StoreCipher cipher) throws IOException {
    try (RecordStore store = new RecordStore(file, cipher)) {
      store.database.execute("PRAGMA auto_vacuum = FULL");
      store.run(store::writeHeader);
    }
  }

  static RecordStore open(Path file, StoreCipher cipher) throws IOException {
    RecordStore store = new RecordStore(file, cipher);
    try {
      store.run(store::load);
      return store;
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private void load() throws IOException {
    List<ByteBuffer> headers = new ArrayList<>();
    database.query(
        "SELECT ifnull(id, 0), ifnull(value, 0) FROM records",
        row -> {
          byte[] id = row.getBytes(1);
          byte[] value = cipher.decrypt(id, row.getBytes(2));
          if (Arrays.equals(id, HEADER_ID)) {
            headers.add(ByteBuffer.wrap(value));
          } else {
            String[] fields = new String(value, UTF_8).split("\0", 2);
            cache(fields[0], fields[1]);
          }
          return true;
        });
    if (headers.size() != 1 || headers.get(0).getLong() != checksum) {
      throw new ReplicaDamagedException("records are missing or outdated");
    }
    revision = new Revision(headers.get(0).getLong(), headers.get(0).getLong());
  }

  static IOException closedError() {
    return new IOException("the offline replica is closed");
  }

  /// Runs a transaction, which is durable on return and has no effect if it throws. Transactions
  /// are serialized and must not be nested.
  synchronized void run(Database.Work body) throws IOException {
    if (closed) {
      throw closedError();
    }
    try {
      database.transaction(() -> {
        body.run();
        if (modified) {
          writeHeader();
        }
      });
      undo.clear();
      if (deletedBlocks >= SHRINK_BLOCKS) {
        shrink();
      }
    } catch (Database.CorruptException e) {
      throw damaged(e);
    } finally {
      modified = false;
      while (!undo.isEmpty()) {
        undo.pop().run();
      }
    }
  }

  /// SQLite truncates the file only at a checkpoint, which an idle database does not reach.
  private void shrink() {
    deletedBlocks = 0;
    try {
      database.execute("PRAGMA wal_checkpoint");
    } catch (IOException e) {
      // The transaction has committed; a later checkpoint frees the space.
    }
  }

  /// Like [#run], with a result.
  synchronized <T> T call(Call<T> body) throws IOException {
    List<T> result = new ArrayList<>(1);
    run(() -> result.add(body.call()));
    return result.get(0);
  }

  private static IOException damaged(Database.CorruptException cause) {
    return new ReplicaDamagedException("its database is corrupt", cause);
  }

  private void writeHeader() throws IOException {
    Revision previous = revision;
    if (previous.epoch() != epoch) {
      put(EPOCHS + previous.epoch(), Long.toString(previous.sequence()));
    }
    revision = new Revision(epoch, previous.sequence() + 1);
    onRollback(() -> revision = previous);
    ByteBuffer header = ByteBuffer.allocate(3 * Long.BYTES);
    write(HEADER_ID, header.putLong(checksum).putLong(epoch).putLong(revision.sequence()).array());
  }

  /// Registers the reversal of a change in memory, in case the transaction fails.
  void onRollback(Runnable action) {
    undo.push(action);
  }

  synchronized Revision revision() {
    return revision;
  }

  /// Returns whether a commit is part of this store's history.
  synchronized boolean includes(Revision other) {
    long last =
        other.epoch() == revision.epoch()
            ? revision.sequence()
            : Long.parseLong(records.getOrDefault(EPOCHS + other.epoch(), "-1"));
    return other.sequence() <= last;
  }

  synchronized Optional<String> get(String key) {
    return Optional.ofNullable(records.get(key));
  }

  /// Returns a view of the records whose keys start with `prefix`, which ends with a slash.
  SortedMap<String, String> scan(String prefix) {
    return records.subMap(prefix, prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1));
  }

  /// Writes a record, or removes it if `value` is null. The key must not contain NUL.
  void put(String key, @Nullable String value) throws IOException {
    byte[] id = cipher.blind(key.getBytes(UTF_8));
    if (value == null) {
      database.execute("DELETE FROM records WHERE id = ?", id);
    } else {
      write(id, encode(key, value));
    }
    String previous = records.get(key);
    cache(key, value);
    modified = true;
    onRollback(() -> cache(key, previous));
  }

  /// Returns a record, which is created with `initial` if it does not exist.
  synchronized String getOrCreate(String key, String initial) throws IOException {
    if (!records.containsKey(key)) {
      run(() -> put(key, initial));
    }
    return get(key).orElseThrow();
  }

  private void cache(String key, @Nullable String value) {
    String previous = value == null ? records.remove(key) : records.put(key, value);
    checksum += hash(key, value) - hash(key, previous);
  }

  /// The input contains NUL, so the hash never equals a row ID and remains secret.
  private long hash(String key, @Nullable String value) {
    return value == null ? 0 : ByteBuffer.wrap(cipher.blind(encode(key, value))).getLong();
  }

  private static byte[] encode(String key, String value) {
    return (key + "\0" + value).getBytes(UTF_8);
  }

  private void write(byte[] id, byte[] value) throws IOException {
    database.execute("REPLACE INTO records VALUES (?, ?)", id, cipher.encrypt(id, value));
  }

  void putBlock(long content, long number, byte[] bytes) throws IOException {
    database.execute(
        "REPLACE INTO blocks VALUES (?, ?, ?)",
        content,
        number,
        cipher.encrypt(blockId(content, number), bytes));
  }

  byte[] block(long content, long number) throws IOException {
    List<byte[]> found =
        database.query(
            "SELECT ifnull(value, 0) FROM blocks WHERE content = ? AND number = ?",
            row -> row.getBytes(1),
            content,
            number);
    if (found.isEmpty()) {
      throw new ReplicaDamagedException("a block of the file is missing");
    }
    return cipher.decrypt(blockId(content, number), found.get(0));
  }

  void deleteBlocks(long content) throws IOException {
    database.execute("DELETE FROM blocks WHERE content = ?", content);
    deletedBlocks += database.number("SELECT changes()");
  }

  /// Returns the content IDs of all stored blocks.
  List<Long> contents() throws IOException {
    return database.query("SELECT DISTINCT content FROM blocks", row -> row.getLong(1));
  }

  private static byte[] blockId(long content, long number) {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(content).putLong(number).array();
  }

  @Override
  public synchronized void close() throws IOException {
    if (!closed) {
      closed = true;
      database.close();
    }
  }
}
