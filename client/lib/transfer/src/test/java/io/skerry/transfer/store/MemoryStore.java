package io.skerry.transfer.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.EntryAttributes;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// A store in memory whose operations can be made to fail or to trigger an action. Thread-safe.
public final class MemoryStore implements Store {
  /// The operations that can be intercepted.
  public enum Operation {
    LIST,
    READ,
    CREATE,
    WRITE,
    PUBLISH
  }

  /// Runs before an operation, and fails it by throwing.
  public interface Hook {
    void run() throws IOException;
  }

  private static final Accounts NO_ACCOUNTS =
      new Accounts() {
        @Override
        public Optional<Integer> id(String name) {
          return Optional.empty();
        }

        @Override
        public Optional<String> name(int id) {
          return Optional.empty();
        }
      };

  private static final class Inode {
    final long number;
    final FileType type;
    byte[] data;
    long version;
    EntryAttributes attributes;

    Inode(long number, FileType type, byte[] data, EntryAttributes attributes) {
      this.number = number;
      this.type = type;
      this.data = data;
      this.attributes = attributes;
    }
  }

  private record Interception(Operation operation, String path) {}

  private record Suspension(String path, String tag) {}

  private final NavigableMap<String, Inode> names = new TreeMap<>();
  private final Map<Suspension, byte[]> suspended = new HashMap<>();
  private final Map<Interception, Hook> hooks = new ConcurrentHashMap<>();
  private long lastInode = 1;
  private long bytesWritten;

  public MemoryStore() {
    names.put("/", new Inode(1, FileType.DIRECTORY, new byte[0], EntryAttributes.ofMode(0755)));
  }

  public void before(Operation operation, String path, Hook hook) {
    hooks.put(new Interception(operation, path), hook);
  }

  public void fail(Operation operation, String path, ErrorCode code) {
    before(
        operation,
        path,
        () -> {
          throw SkerryException.of(code, path);
        });
  }

  private void intercept(Operation operation, String path) throws IOException {
    hooks.getOrDefault(new Interception(operation, path), () -> {}).run();
  }

  /// Creates or changes a file in place, and creates its ancestors. Its time is always the same.
  public synchronized void put(String path, byte[] data) {
    for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
      names.computeIfAbsent(path.substring(0, slash), _ -> newInode(FileType.DIRECTORY, 0755));
    }
    Inode file = names.computeIfAbsent(path, _ -> newInode(FileType.REGULAR, 0644));
    file.data = data;
    file.version++;
  }

  private Inode newInode(FileType type, int mode) {
    return new Inode(++lastInode, type, new byte[0], EntryAttributes.ofMode(mode));
  }

  /// Returns the content of all regular files by path.
  public synchronized Map<String, String> files() {
    Map<String, String> files = new TreeMap<>();
    names.forEach((path, inode) -> {
      if (inode.type == FileType.REGULAR) {
        files.put(path, new String(inode.data, UTF_8));
      }
    });
    return files;
  }

  /// Returns the number of bytes that pending files have received.
  public synchronized long bytesWritten() {
    return bytesWritten;
  }

  @Override
  public synchronized Optional<Entry> find(Location location) {
    return Optional.ofNullable(names.get(location.path())).map(it -> entry(location.path(), it));
  }

  private Entry entry(String path, Inode inode) {
    return new MemoryEntry(path, inode);
  }

  @Override
  public Optional<Entry> resolve(String path) throws IOException {
    Optional<Entry> entry = find(Location.of(path));
    return entry.isPresent() && entry.get().isSymbolicLink()
        ? resolve(Path.of(path).resolveSibling(entry.get().linkTarget()).normalize().toString())
        : entry;
  }

  @Override
  public int batchSize() {
    return 4;
  }

  @Override
  public List<Entry.Lookup> createAll(List<Creation> creations, Losses losses) {
    List<Entry.Lookup> results = new ArrayList<>();
    for (Creation creation : creations) {
      try {
        intercept(Operation.CREATE, creation.target().path());
        Entry created = link(creation.target(), inodeFor(creation), creation.replace());
        results.add(() -> created);
      } catch (IOException e) {
        results.add(() -> {
          throw e;
        });
      }
    }
    return results;
  }

  private synchronized Inode inodeFor(Creation creation) throws IOException {
    EntryAttributes attributes = creation.attributes();
    return switch (creation.body()) {
      case Creation.HardLink link ->
          Optional.ofNullable(names.get(link.path()))
              .filter(it -> it.number == link.inode())
              .orElseThrow(() -> new NoSuchFileException(link.path()));
      case Creation.Regular file -> {
        byte[] data = Arrays.copyOf(file.data().array(), file.data().limit());
        yield new Inode(++lastInode, FileType.REGULAR, data, attributes);
      }
      case Creation.SymbolicLink link ->
          new Inode(++lastInode, FileType.SYMBOLIC_LINK, link.text().getBytes(UTF_8), attributes);
      case Creation.Special special ->
          new Inode(++lastInode, special.type(), new byte[0], attributes);
      case Creation.Directory _ ->
          new Inode(++lastInode, FileType.DIRECTORY, new byte[0], attributes);
    };
  }

  private synchronized Entry link(Location target, Inode inode, boolean replace)
      throws IOException {
    if (find(Location.of(target.parentPath())).filter(Entry::isDirectory).isEmpty()) {
      throw new NoSuchFileException(target.path());
    }
    if (find(target).filter(it -> !replace || it.isDirectory()).isPresent()) {
      throw new FileAlreadyExistsException(target.path());
    }
    names.put(target.path(), inode);
    return entry(target.path(), inode);
  }

  @Override
  public synchronized void updateAll(List<Update> updates, Losses losses) {
    updates.forEach(it -> ((MemoryEntry) it.entry()).inode.attributes = it.attributes());
  }

  @Override
  public synchronized PendingFile begin(Location target, String tag, boolean resume) {
    byte[] kept = suspended.remove(new Suspension(target.path(), tag));
    return new MemoryFile(target, tag, resume && kept != null ? kept : new byte[0]);
  }

  @Override
  public Accounts users() {
    return NO_ACCOUNTS;
  }

  @Override
  public Accounts groups() {
    return NO_ACCOUNTS;
  }

  private final class MemoryFile implements PendingFile {
    private final Location target;
    private final String tag;
    private final ByteArrayOutputStream data = new ByteArrayOutputStream();

    MemoryFile(Location target, String tag, byte[] start) {
      this.target = target;
      this.tag = tag;
      data.writeBytes(start);
    }

    @Override
    public long position() {
      return data.size();
    }

    @Override
    public void write(byte[] buffer, int length) throws IOException {
      intercept(Operation.WRITE, target.path());
      data.write(buffer, 0, length);
      synchronized (MemoryStore.this) {
        bytesWritten += length;
      }
    }

    @Override
    public void skip(long length) {
      data.writeBytes(new byte[(int) length]);
    }

    @Override
    public void appendClone(Entry source) {
      data.writeBytes(((MemoryEntry) source).data);
    }

    @Override
    public Entry publish(EntryAttributes attributes, boolean replace, Losses losses)
        throws IOException {
      intercept(Operation.PUBLISH, target.path());
      var body = new Creation.Regular(ByteBuffer.wrap(data.toByteArray()));
      return link(target, inodeFor(new Creation(target, body, attributes, replace)), replace);
    }

    @Override
    public void suspend(boolean flush) {
      synchronized (MemoryStore.this) {
        if (!tag.isEmpty()) {
          suspended.put(new Suspension(target.path(), tag), data.toByteArray());
        }
      }
    }

    @Override
    public void close() {}
  }

  /// The state of an inode at the time of a lookup, which can also be read.
  private final class MemoryEntry implements Entry, Content {
    private final String path;
    private final Inode inode;
    private final byte[] data;
    private final long version;
    private final EntryAttributes attributes;

    MemoryEntry(String path, Inode inode) {
      this.path = path;
      this.inode = inode;
      data = inode.data;
      version = inode.version;
      attributes = inode.attributes;
    }

    @Override
    public String path() {
      return path;
    }

    @Override
    public FileType type() {
      return inode.type;
    }

    @Override
    public FileId id() {
      return new FileId("memory", inode.number);
    }

    @Override
    public int mode() {
      return attributes.mode();
    }

    @Override
    public int uid() {
      return 0;
    }

    @Override
    public long size() {
      return data.length;
    }

    @Override
    public Instant mtime() {
      return attributes.mtime().orElse(Instant.ofEpochSecond(1_000, 1));
    }

    @Override
    public long device() {
      return 0;
    }

    @Override
    public String version() {
      return inode.number + "-" + version;
    }

    @Override
    public String permanentId() {
      return Long.toString(inode.number);
    }

    @Override
    public String linkTarget() {
      return new String(data, UTF_8);
    }

    @Override
    public EntryAttributes attributes(Losses omitted) {
      return attributes.withTimes(Optional.of(mtime()), Optional.of(mtime()));
    }

    @Override
    public Content open() {
      return this;
    }

    @Override
    public Entry entry() {
      return this;
    }

    @Override
    public long nextData(long from) {
      return from;
    }

    @Override
    public long nextHole(long from) {
      return data.length;
    }

    @Override
    public int links() {
      synchronized (MemoryStore.this) {
        return Collections.frequency(names.values(), inode);
      }
    }

    @Override
    public Listing list() throws IOException {
      intercept(Operation.LIST, path);
      Deque<Child> children = new ArrayDeque<>();
      synchronized (MemoryStore.this) {
        names.forEach((name, child) -> {
          if (!name.equals("/") && Location.of(name).parentPath().equals(path)) {
            Entry found = new MemoryEntry(name, child);
            children.add(new Child(name.substring(name.lastIndexOf('/') + 1), () -> found));
          }
        });
      }
      return () -> Optional.ofNullable(children.poll());
    }

    @Override
    public int read(long position, byte[] buffer, int length) throws IOException {
      intercept(Operation.READ, path);
      int count = (int) Math.min(length, data.length - position);
      System.arraycopy(data, (int) position, buffer, 0, count);
      return count;
    }

    @Override
    public void verifyUnchanged() throws IOException {
      synchronized (MemoryStore.this) {
        if (inode.version != version) {
          throw new IOException(path + ": changed while it was read");
        }
      }
    }

    @Override
    public void close() {}
  }
}
