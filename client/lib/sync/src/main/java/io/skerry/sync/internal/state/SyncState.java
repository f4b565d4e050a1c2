package io.skerry.sync.internal.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Relocatable.Relocation;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.plan.ConflictName;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.RepositoryLayout;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The base of a sync pair, with its intents, problems and properties. Thread-safe. Each change is
/// durable on return, or at the end of the enclosing [#update].
///
/// For a remote side that can fail over, it also records at which position in that side's history
/// each version was seen, and the versions that have recently left the base.
///
/// Losing the state loses no files: the next pass forms the union of both sides.
public final class SyncState implements Closeable {
  private static final int FORMAT = 4;
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE base (parent, name, file, conflict, value, PRIMARY KEY (parent, name))"
              + " WITHOUT ROWID",
          "CREATE INDEX base_conflict ON base (conflict) WHERE conflict = 1",
          "CREATE TABLE content (path PRIMARY KEY, local, remote, value)",
          "CREATE INDEX content_local ON content (local) WHERE local IS NOT NULL",
          "CREATE INDEX content_remote ON content (remote) WHERE remote IS NOT NULL",
          "CREATE TABLE history (id INTEGER PRIMARY KEY, value)",
          "CREATE TABLE record (kind, name, value, PRIMARY KEY (kind, name)) WITHOUT ROWID");
  private static final String BASE = "base";
  private static final String CONTENT = "content";
  private static final String INTENT = "intent";
  private static final String PROBLEM = "problem";
  private static final String HISTORY = "history";
  private static final String LOST = "lost";

  /// After a failover, a change whose predecessor has been dropped becomes a conflict, and a
  /// deletion is undone.
  private static final int MAX_HISTORY = 50_000;

  static final long NO_SEQUENCE = -1;
  private static final long LOW_HALF = 0xffff_ffffL;

  private final Optional<Path> file;
  private final RecordCipher cipher;
  private volatile Database database;
  private volatile boolean wasDamaged;
  private volatile long seenFrom = NO_SEQUENCE;
  private volatile long seenBy = Long.MAX_VALUE;

  /// A row of the base. The remote side had its entry at some sequence in the given range.
  private record Row(String path, Entries entries, long seenFrom, long seenBy) {
    static Row read(RecordCodec row) {
      return new Row(row.text(), row.entries(), row.number(), row.number());
    }

    RecordCodec write() {
      return RecordCodec.writer().put(path).put(entries).put(seenFrom).put(seenBy);
    }
  }

  private SyncState(Optional<Path> file, RecordCipher cipher) throws IOException {
    this.file = file;
    this.cipher = cipher;
    Database opened;
    try {
      opened = Database.open(file, FORMAT, SCHEMA);
    } catch (Database.CorruptException e) {
      opened = replace(file);
      wasDamaged = true;
    }
    database = opened;
  }

  /// Opens or creates the state. A damaged file is renamed to `NAME.damaged` and replaced.
  ///
  /// @throws IOException if the file is inaccessible or was written by an incompatible version
  public static SyncState open(Path file, RecordCipher cipher) throws IOException {
    return new SyncState(Optional.of(file), cipher);
  }

  /// Returns an empty state that ends when it is closed.
  public static SyncState inMemory() throws IOException {
    return new SyncState(Optional.empty(), RecordCipher.NONE);
  }

  /// Returns a copy in memory.
  public SyncState copy() throws IOException {
    SyncState copy = new SyncState(Optional.empty(), cipher);
    for (String table : List.of(BASE, CONTENT, HISTORY, "record")) {
      database.copy(table, copy.database);
    }
    return copy;
  }

  /// Writes a consistent and durable copy to a new file, even while another process is writing.
  public void copyTo(Path target) throws IOException {
    database.execute("VACUUM INTO ?", target.toString());
  }

  /// Returns whether [#open] replaced a damaged file.
  public boolean wasDamaged() {
    return wasDamaged;
  }

  /// Starts afresh after a [Database.CorruptException]. No other call may be in progress.
  public void replaceDamaged() throws IOException {
    database.close();
    database = replace(file);
    wasDamaged = true;
  }

  private static Database replace(Optional<Path> file) throws IOException {
    if (file.isPresent()) {
      Files.move(file.get(), Path.of(file.get() + ".damaged"), StandardCopyOption.REPLACE_EXISTING);
      Files.deleteIfExists(Path.of(file.get() + "-wal"));
    }
    return Database.open(file, FORMAT, SCHEMA);
  }

  /// Makes several changes atomically.
  public void update(Database.Work work) throws IOException {
    database.transaction(work);
  }

  /// Removes everything but the properties of the given groups.
  public void clear(String... keptGroups) throws IOException {
    String kept = String.join(", ", Collections.nCopies(keptGroups.length, "?"));
    update(() -> {
      database.execute("DELETE FROM " + BASE);
      database.execute("DELETE FROM " + CONTENT);
      database.execute("DELETE FROM " + HISTORY);
      database.execute(
          "DELETE FROM record WHERE kind NOT IN (" + kept + ")", (Object[]) keptGroups);
    });
  }

  /// Returns the base at a path; [Entries#ABSENT] if there is none.
  public Entries base(String path) throws IOException {
    return row(path).map(Row::entries).orElse(Entries.ABSENT);
  }

  /// Returns the base of a directory's entries, by path.
  public Map<String, Entries> children(String directory) throws IOException {
    return selectBase("parent = ?", key(directory));
  }

  /// Returns the bases that each path had before its latest changes, newest first.
  public Map<String, List<Entries>> formerBases() throws IOException {
    Map<String, List<Entries>> result = new HashMap<>();
    for (RecordCodec value : select(HISTORY, "history ORDER BY id DESC")) {
      Row row = Row.read(value);
      result.computeIfAbsent(row.path(), path -> new ArrayList<>()).add(row.entries());
    }
    return result;
  }

  /// Returns the paths in the base that are named like conflict copies.
  public Set<String> conflictCopies() throws IOException {
    return selectBase("conflict = 1").keySet();
  }

  /// Returns the number of files and links in the base, without the metadata of repositories.
  public long fileCount() throws IOException {
    return database.number("SELECT count(*) FROM base WHERE file = 1");
  }

  private Map<String, Entries> selectBase(String condition, Object... arguments)
      throws IOException {
    Map<String, Entries> result = new HashMap<>();
    rows(condition, arguments).forEach(row -> result.put(row.path(), row.entries()));
    return result;
  }

  private List<Row> rows(String condition, Object... arguments) throws IOException {
    return select(BASE, "base WHERE " + condition, arguments).stream().map(Row::read).toList();
  }

  private Optional<Row> row(String path) throws IOException {
    return rows("parent = ? AND name = ?", key(TreePath.parent(path)), nameKey(path)).stream()
        .filter(row -> row.path().equals(path))
        .findFirst();
  }

  private void write(Row row) throws IOException {
    String path = row.path();
    database.execute(
        "INSERT OR REPLACE INTO base VALUES (?, ?, ?, ?, ?)",
        key(TreePath.parent(path)),
        nameKey(path),
        !row.entries().local().isDirectory() && !RepositoryLayout.isMetadata(path),
        ConflictName.original(path).isPresent(),
        encrypt(BASE, row.write()));
  }

  /// Starts keeping the history, and declares that the remote entries that are stored from now on
  /// were seen at or after a sequence of that side.
  public void seenFrom(long sequence) {
    seenFrom = sequence;
    seenBy = Long.MAX_VALUE;
  }

  /// Declares that the remote entries that are stored next were seen at or before a sequence.
  public void seenBy(long sequence) {
    seenBy = sequence;
  }

  /// Sets the base at a path to the successor of what it has. Unless that is a directory,
  /// everything below it is deleted.
  public void put(String path, Entries entries, AgreedContent content) throws IOException {
    update(() -> replace(new Row(path, entries, seenFrom, seenBy), content, true));
  }

  /// Like [#put], but does not imply that the new entries derive from the old ones.
  public void correct(String path, Entries entries, AgreedContent content) throws IOException {
    update(() -> replace(new Row(path, entries, seenFrom, seenBy), content, false));
  }

  /// Removes a subtree from the base, although it may still exist.
  public void remove(String path) throws IOException {
    correct(path, Entries.ABSENT, AgreedContent.NONE);
  }

  /// Removes a subtree that both sides have deleted.
  public void delete(String path) throws IOException {
    put(path, Entries.ABSENT, AgreedContent.NONE);
  }

  /// Records that the remote entry in the base has left its path, but may exist elsewhere. A
  /// failover that loses this move then restores the entry, instead of deleting or replacing it.
  public void recordMovedAway(String path) throws IOException {
    Optional<Row> row = seenFrom == NO_SEQUENCE ? Optional.empty() : row(path);
    if (row.isPresent()) {
      addToHistory(row.get().write().put(seenBy).put(true).put(NO_SEQUENCE));
    }
  }

  /// Records that the remote entry of a conflict is kept as a copy, which this device may never
  /// download. After a failover that loses the copy, the winner then meets it as a conflict again.
  public void recordRemoteConflictCopy(String path, Entries current) throws IOException {
    if (seenFrom != NO_SEQUENCE) {
      Entries unbound = current.with(Side.REMOTE, current.remote().unbound());
      addToHistory(
          new Row(path, unbound, seenFrom, seenBy).write().put(seenBy).put(false).put(seenFrom));
    }
  }

  private void addToHistory(RecordCodec value) throws IOException {
    database.execute("INSERT INTO history VALUES (NULL, ?)", encrypt(HISTORY, value));
    database.execute("DELETE FROM history WHERE id <= last_insert_rowid() - " + MAX_HISTORY);
  }

  private void replace(Row next, AgreedContent content, boolean succeeds) throws IOException {
    String path = next.path();
    Entries entries = next.entries();
    if (!entries.local().isDirectory()) {
      for (String child : children(path).keySet()) {
        replace(new Row(child, Entries.ABSENT, 0, 0), AgreedContent.NONE, succeeds);
      }
    }
    Row old = seenFrom == NO_SEQUENCE ? null : row(path).orElse(null);
    boolean same = old != null && old.entries().remote().matches(entries.remote());
    if (old != null && !same && succeeds) {
      addToHistory(old.write().put(seenBy).put(entries.local().isAbsent()).put(seenFrom));
    }
    if (entries.local().isAbsent()) {
      database.execute(
          "DELETE FROM base WHERE parent = ? AND name = ?",
          key(TreePath.parent(path)),
          nameKey(path));
    } else {
      write(old != null && same ? new Row(path, entries, old.seenFrom(), old.seenBy()) : next);
    }
    putContent(path, content);
  }

  /// Moves a subtree of the base to a path that has none.
  public void move(String from, String to) throws IOException {
    update(() -> {
      // A rename does not show that the content is still current.
      Row old = row(from).orElseGet(() -> new Row(from, Entries.ABSENT, 0, 0));
      replace(new Row(to, old.entries(), old.seenFrom(), seenBy), content(from), true);
      for (String child : children(from).keySet()) {
        move(child, TreePath.child(to, TreePath.name(child)));
      }
      delete(from);
    });
  }

  /// Makes all remote entries [unbound][Entry#unbound], and turns the history after the recovery
  /// point into [#lostChanges].
  public void relocate(Relocation relocation) throws IOException {
    update(() -> {
      for (LostChange earlier : lostChanges().values()) {
        Entry remote = base(earlier.path()).remote();
        if (remote.isPresent() && !remote.isUnbound()) {
          removeLostChange(earlier.path());
        }
      }
      Ancestry history = new Ancestry();
      for (RecordCodec value : select(HISTORY, "history ORDER BY id")) {
        Row row = Row.read(value);
        if (value.number() > relocation.sequence()) {
          boolean old = row.seenBy() <= relocation.sequence();
          history.add(
              row.path(),
              new LostChange.Ancestor(row.entries(), old, value.flag(), value.number()));
        }
      }
      addBase("", history);
      history.omitMovedAway();
      database.execute("DELETE FROM " + HISTORY);
      unbind("", relocation, history);
      for (Map.Entry<String, List<LostChange.Ancestor>> gone : history.deleted().entrySet()) {
        List<LostChange.Ancestor> versions = gone.getValue();
        put(new LostChange(gone.getKey(), relocation, Entries.ABSENT, false, 0, versions));
      }
    });
  }

  private void addBase(String directory, Ancestry history) throws IOException {
    for (Row row : rows("parent = ?", key(directory))) {
      history.addCurrent(row.entries().remote().id());
      if (row.entries().local().isDirectory()) {
        addBase(row.path(), history);
      }
    }
  }

  /// @param history loses the paths that are in the base
  private void unbind(String directory, Relocation relocation, Ancestry history)
      throws IOException {
    for (Row row : rows("parent = ?", key(directory))) {
      Entries entries = row.entries().with(Side.REMOTE, row.entries().remote().unbound());
      write(new Row(row.path(), entries, 0, 0));
      List<LostChange.Ancestor> versions =
          history.take(row.path()).stream().map(it -> it.continuedBy(row.entries())).toList();
      // An entry that is still unbound may be newer than the state to which a rollback returns.
      boolean doubtful = relocation.isRollback() && row.entries().remote().isUnbound();
      if (row.seenBy() > relocation.sequence() || doubtful) {
        boolean after = row.seenFrom() > relocation.sequence() && !history.hasGap(row.path());
        put(new LostChange(row.path(), relocation, entries, after, row.seenBy(), versions));
      }
      if (entries.local().isDirectory()) {
        unbind(row.path(), relocation, history);
      }
    }
  }

  private void put(LostChange change) throws IOException {
    putRecord(LOST, change.path(), change.write());
  }

  /// Returns the changes that a failover may have lost and that are not settled yet, by path.
  public Map<String, LostChange> lostChanges() throws IOException {
    Map<String, LostChange> changes = new HashMap<>();
    records(LOST).stream().map(LostChange::read).forEach(it -> changes.put(it.path(), it));
    return changes;
  }

  /// Removes one of the [#lostChanges].
  public void removeLostChange(String path) throws IOException {
    removeProperty(LOST, path);
  }

  private void putContent(String path, AgreedContent content) throws IOException {
    if (content.equals(AgreedContent.NONE)) {
      database.execute("DELETE FROM content WHERE path = ?", key(path));
      return;
    }
    RecordCodec value =
        RecordCodec.writer()
            .put(path)
            .put(content.local().toBytes())
            .put(content.remote().toBytes())
            .put(content.text().orElse(new byte[0]));
    database.execute(
        "INSERT OR REPLACE INTO content VALUES (?, ?, ?, ?)",
        key(path),
        layoutKey(content.local()),
        layoutKey(content.remote()),
        encrypt(CONTENT, value));
  }

  /// Returns what is known about the content of a file in the base.
  public AgreedContent content(String path) throws IOException {
    for (RecordCodec row : select(CONTENT, "content WHERE path = ?", key(path))) {
      if (row.text().equals(path)) {
        return new AgreedContent(
            Layout.parse(row.bytes()),
            Layout.parse(row.bytes()),
            Optional.of(row.bytes()).filter(text -> text.length > 0));
      }
    }
    return AgreedContent.NONE;
  }

  /// Returns a few paths in the base that probably have this layout on `side`.
  public List<String> pathsWith(Side side, Layout layout) throws IOException {
    return select(CONTENT, "content WHERE " + side.name() + " = ? LIMIT 3", layoutKey(layout))
        .stream()
        .map(RecordCodec::text)
        .toList();
  }

  /// Returns whether a file in the base probably has a layout of this size in bytes on `side`.
  public boolean hasLayoutOfSize(Side side, long size) throws IOException {
    long first = sizeKey(size);
    String rows = "content WHERE " + side.name() + " BETWEEN ? AND ? LIMIT 1";
    return !select(CONTENT, rows, first, first | LOW_HALF).isEmpty();
  }

  /// Returns the stored intents, parents first.
  public List<Intent> intents() throws IOException {
    return records(INTENT).stream()
        .map(row ->
            new Intent(row.text(), Side.valueOf(row.text()), row.entry(), row.entry(), row.text()))
        .sorted(Comparator.comparing(Intent::path))
        .toList();
  }

  /// Stores an intent, replacing any for the same path.
  public void putIntent(Intent intent) throws IOException {
    putRecord(
        INTENT,
        intent.path(),
        RecordCodec.writer()
            .put(intent.path())
            .put(intent.target().name())
            .put(intent.expected())
            .put(intent.source())
            .put(intent.movedTo()));
  }

  /// Removes the intent for a path, if any.
  public void removeIntent(String path) throws IOException {
    removeProperty(INTENT, path);
  }

  /// Returns the stored problems by path.
  public NavigableMap<String, Problem> problems() throws IOException {
    NavigableMap<String, Problem> problems = new TreeMap<>();
    for (RecordCodec row : records(PROBLEM)) {
      String path = row.text();
      problems.put(
          path, new Problem(path, Problem.Kind.valueOf(row.text()), row.text(), row.number()));
    }
    return problems;
  }

  /// Replaces the stored problems, writing only the differences.
  public void setProblems(Collection<Problem> problems) throws IOException {
    update(() -> {
      Map<String, Problem> old = problems();
      for (Problem problem : problems) {
        if (!problem.equals(old.remove(problem.path()))) {
          putRecord(
              PROBLEM,
              problem.path(),
              RecordCodec.writer()
                  .put(problem.path())
                  .put(problem.kind().name())
                  .put(problem.message())
                  .put(problem.bytes()));
        }
      }
      for (String path : old.keySet()) {
        removeProperty(PROBLEM, path);
      }
    });
  }

  /// Returns the properties of a group by name. Group names are not encrypted.
  public Map<String, String> properties(String group) throws IOException {
    Map<String, String> properties = new HashMap<>();
    records(group).forEach(row -> properties.put(row.text(), row.text()));
    return properties;
  }

  /// Sets a property.
  public void setProperty(String group, String name, String value) throws IOException {
    putRecord(group, name, RecordCodec.writer().put(name).put(value));
  }

  /// Removes a property, if it exists.
  public void removeProperty(String group, String name) throws IOException {
    database.execute("DELETE FROM record WHERE kind = ? AND name = ?", group, key(name));
  }

  private List<RecordCodec> records(String kind) throws IOException {
    return select(kind, "record WHERE kind = ?", kind);
  }

  private void putRecord(String kind, String name, RecordCodec value) throws IOException {
    database.execute(
        "INSERT OR REPLACE INTO record VALUES (?, ?, ?)", kind, key(name), encrypt(kind, value));
  }

  private List<RecordCodec> select(String kind, String from, @Nullable Object... arguments)
      throws IOException {
    byte[] id = kind.getBytes(UTF_8);
    List<RecordCodec> rows = new ArrayList<>();
    for (byte[] stored :
        database.query("SELECT ifnull(value, 0) FROM " + from, row -> row.getBytes(1), arguments)) {
      try {
        rows.add(RecordCodec.reader(cipher.decrypt(id, stored)));
      } catch (IOException e) {
        throw new Database.CorruptException("the sync state has a damaged record", e);
      }
    }
    return rows;
  }

  /// Every value starts with its own key, so binding it to its kind is sufficient.
  private byte[] encrypt(String kind, RecordCodec value) {
    return cipher.encrypt(kind.getBytes(UTF_8), value.finish());
  }

  private byte[] key(String path) {
    return cipher.blind(("/" + path).getBytes(UTF_8));
  }

  private byte[] nameKey(String path) {
    return key(cipher.equals(RecordCipher.NONE) ? TreePath.name(path) : path);
  }

  /// The upper half depends only on the size, so that one index serves both kinds of lookup.
  private @Nullable Long layoutKey(Layout layout) {
    if (layout.segments().isEmpty()) {
      return null;
    }
    long content = ByteBuffer.wrap(cipher.blind(layout.fingerprint().toBytes())).getLong();
    return sizeKey(layout.size()) | (content & LOW_HALF);
  }

  private long sizeKey(long size) {
    byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(size).array();
    return ByteBuffer.wrap(cipher.blind(bytes)).getLong() << Integer.SIZE;
  }

  @Override
  public void close() throws IOException {
    database.close();
  }
}
