package io.skerry.sync.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.files.PrivateFiles;
import io.skerry.proto.types.FormatLevel;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.state.SyncState;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// The locked directory of a replica, and its key file. Thread-safe.
///
/// The key file holds a format line, the store key encrypted with the application's key, and a
/// SHA-256 hash of both that distinguishes damage from a wrong key.
final class ReplicaDirectory implements Closeable {
  private static final byte[] FORMAT = "skerry-replica 2\n".getBytes(UTF_8);
  private static final String LOCK = "replica.lock";
  private static final String KEY = "replica.key";
  private static final String STORE = "store.db";
  private static final String STATE = "state.db";

  /// The name of the key file until the store has been created.
  private static final String INITIAL_KEY = KEY + ".initial";

  /// Closing a second channel to a lock file would release this process's POSIX lock.
  private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final FileChannel lock;
  private byte[] storeKey = new byte[0];

  private ReplicaDirectory(Path path, FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  /// Locks a directory and unwraps its key. Creates an empty store on first use.
  static ReplicaDirectory open(Path path, byte[] key) throws IOException {
    StoreCipher wrapper = wrapper(key);
    if (!Files.isDirectory(path)) {
      Files.createDirectories(path);
    }
    List<String> names = names(path);
    if (!names.isEmpty() && Stream.of(LOCK, KEY).noneMatch(names::contains)) {
      throw new IOException(path + " is neither empty nor an offline replica");
    }
    ReplicaDirectory directory = lock(path.toRealPath());
    try {
      if (names(path).contains(KEY)) {
        directory.unwrap(wrapper);
      } else {
        directory.create(wrapper);
      }
      return directory;
    } catch (IOException | RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  private static ReplicaDirectory lock(Path path) throws IOException {
    if (!LOCKED.add(path)) {
      throw new IOException(path + ": the offline replica is already open in this process");
    }
    FileChannel channel = null;
    try {
      channel =
          FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (channel.tryLock() == null) {
        throw new IOException(path + ": the offline replica is already open in another process");
      }
      return new ReplicaDirectory(path, channel);
    } catch (IOException | RuntimeException e) {
      if (channel != null) {
        channel.close();
      }
      LOCKED.remove(path);
      throw e;
    }
  }

  private static StoreCipher wrapper(byte[] key) {
    if (key.length != StoreCipher.KEY_BYTES) {
      throw new IllegalArgumentException("the key must have 32 bytes, not " + key.length);
    }
    return new StoreCipher(key, "key file");
  }

  private void create(StoreCipher wrapper) throws IOException {
    List<String> names = names(path);
    if (names.contains(STATE) || (names.contains(STORE) && !names.contains(INITIAL_KEY))) {
      throw new ReplicaDamagedException(path.resolve(KEY) + " is missing");
    }
    PrivateFiles.restrict(path);
    for (String suffix : List.of("", "-wal", "-shm", "-journal")) {
      Files.deleteIfExists(path.resolve(STORE + suffix)); // left by an interrupted creation
    }
    storeKey = StoreCipher.randomBytes(StoreCipher.KEY_BYTES);
    writeKey(INITIAL_KEY, wrapper);
    RecordStore.create(path.resolve(STORE), new StoreCipher(storeKey, STORE));
    DurableFiles.rename(path.resolve(INITIAL_KEY), path.resolve(KEY));
    for (Path at = path.getParent(); at != null && Files.isWritable(at); at = at.getParent()) {
      if (Files.isReadable(at)) {
        DurableFiles.sync(at);
      }
    }
  }

  private void unwrap(StoreCipher wrapper) throws IOException {
    byte[] file = Files.readAllBytes(path.resolve(KEY));
    int end = file.length - Digest.BYTES;
    if (end < FORMAT.length
        || !Digest.of(Arrays.copyOf(file, end))
            .equals(Digest.read(ByteBuffer.wrap(file).position(end)))) {
      throw new ReplicaDamagedException(path.resolve(KEY) + " is corrupt");
    }
    if (!Arrays.equals(FORMAT, Arrays.copyOf(file, FORMAT.length))) {
      throw new IOException(FormatLevel.incompatibleData(path.toString()));
    }
    try {
      storeKey = wrapper.decrypt(FORMAT, Arrays.copyOfRange(file, FORMAT.length, end));
    } catch (ReplicaDamagedException e) {
      throw new WrongKeyException(path);
    }
  }

  synchronized void changeKey(byte[] key) throws IOException {
    if (!lock.isOpen()) {
      throw RecordStore.closedError();
    }
    DurableFiles.deleteTemporaries(path.resolve(KEY)); // an earlier key may unwrap them
    writeKey(KEY, wrapper(key));
  }

  private void writeKey(String name, StoreCipher wrapper) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(FORMAT);
    out.write(wrapper.encrypt(FORMAT, storeKey));
    out.write(Digest.of(out.toByteArray()).toBytes());
    DurableFiles.replace(path.resolve(name), out.toByteArray(), FileProtection.PRIVATE);
  }

  RecordStore openStore() throws IOException {
    Path file = path.resolve(STORE);
    if (Files.notExists(file) || Files.size(file) == 0) {
      throw new ReplicaDamagedException(file + " is missing or empty");
    }
    return RecordStore.open(file, new StoreCipher(storeKey, STORE));
  }

  SyncState openState(RecordStore store) throws IOException {
    return SyncState.open(
        path.resolve(STATE), new StateCipher(new StoreCipher(storeKey, STATE), store));
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }

  @Override
  public synchronized void close() throws IOException {
    if (lock.isOpen()) {
      Arrays.fill(storeKey, (byte) 0);
      try {
        lock.close();
      } finally {
        LOCKED.remove(path);
      }
    }
  }
}
