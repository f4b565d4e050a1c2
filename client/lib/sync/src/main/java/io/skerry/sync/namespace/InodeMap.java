package io.skerry.sync.namespace;

import io.skerry.client.FileStatus;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.state.Database;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Records which inode of the target is the copy of which inode of the source. Thread-safe.
///
/// A row states that two data versions have equal content. That stays true whatever happens to the
/// files, and in both directions, so rows are written after a change and need no journal.
final class InodeMap {
  static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE property (name TEXT PRIMARY KEY, value TEXT)",
          "CREATE TABLE divergent (path TEXT PRIMARY KEY, forgotten INTEGER)",
          "CREATE TABLE copy (a INTEGER PRIMARY KEY, a_version INTEGER, a_layout BLOB,"
              + " b INTEGER UNIQUE, b_version INTEGER, b_layout BLOB)");

  private static final String ROOTS = "roots";
  private static final String COMMON = "common";
  private static final String COMPLETED = "completed";

  private final Database database;

  // The column of each side.
  private final String source;
  private final String target;

  /// Two inode numbers with their data versions.
  record Copy(long source, long sourceVersion, long target, long targetVersion) {
    boolean isOf(FileStatus file) {
      return InodeTree.number(file) == source
          && (file.isDirectory() || file.version() == sourceVersion);
    }

    boolean isStoredIn(FileStatus file) {
      return InodeTree.number(file) == target
          && (file.isDirectory() || file.version() == targetVersion);
    }
  }

  /// Discards rows that describe other roots, such as those from before a restore from a backup.
  ///
  /// @param withSharing whether copies include the sharing; a change discards the rows too
  InodeMap(Database database, String sourceRoot, String targetRoot, boolean withSharing)
      throws IOException {
    this.database = database;
    boolean ordered = sourceRoot.compareTo(targetRoot) < 0;
    source = ordered ? "a" : "b";
    target = ordered ? "b" : "a";
    String roots =
        (ordered ? sourceRoot + targetRoot : targetRoot + sourceRoot)
            + (withSharing ? "sharing" : "");
    if (!has(ROOTS, roots)) {
      clear();
      set(ROOTS, roots);
    }
  }

  /// Leaves only the root directories.
  void clear() throws IOException {
    database.execute("DELETE FROM property WHERE name <> ?", ROOTS);
    database.execute("UPDATE divergent SET forgotten = 0");
    database.transaction(() -> {
      database.execute("DELETE FROM copy");
      database.execute("INSERT INTO copy (a, b) VALUES (?, ?)", InodeTree.ROOT, InodeTree.ROOT);
    });
  }

  /// Returns whether the map has a row for each inode of a snapshot that is still unchanged.
  boolean covers(String snapshot) throws IOException {
    return has(COMMON, snapshot) || has(COMPLETED, snapshot);
  }

  /// @param common a snapshot that the map covers; empty for none
  void beginRound(String common) throws IOException {
    database.transaction(() -> {
      if (has(COMPLETED, common)) {
        database.execute("DELETE FROM divergent WHERE forgotten");
      }
      database.execute("DELETE FROM property WHERE name = ?", COMPLETED);
      set(COMMON, common);
    });
  }

  /// Drops the rows of the inodes that the round has deleted.
  void completeRound(String snapshot) throws IOException {
    database.execute("DELETE FROM copy WHERE " + target + " IN (" + Worklist.DELETED_INODES + ")");
    set(COMPLETED, snapshot);
  }

  static void markDivergent(Database database, String path) throws IOException {
    database.execute("REPLACE INTO divergent VALUES (?, 0)", path);
  }

  /// Drops the rows of divergent files, and returns whether the common snapshot is in doubt.
  boolean forgetDivergent(InodeTree live) throws IOException {
    for (String path :
        database.query("SELECT path FROM divergent WHERE NOT forgotten", row -> row.getString(1))) {
      Optional<FileStatus> file = live.find(InodeTree.ROOT, path);
      if (file.isPresent() && !file.get().isDirectory()) {
        database.execute("DELETE FROM copy WHERE " + target + " = ?", file.get().inode());
      }
      database.execute("UPDATE divergent SET forgotten = 1 WHERE path = ?", path);
    }
    return database.number("SELECT count(*) FROM divergent") > 0;
  }

  /// @param layout of the original; may be empty
  void put(FileStatus original, FileStatus copy, Layout layout) throws IOException {
    database.execute(
        "REPLACE INTO copy (" + columns() + ", " + source + "_layout) VALUES (?, ?, ?, ?, ?)",
        InodeTree.number(original),
        original.version(),
        InodeTree.number(copy),
        copy.version(),
        layout.toBytes());
  }

  Optional<Copy> bySource(long inode) throws IOException {
    return find(source, inode);
  }

  Optional<Copy> byTarget(long inode) throws IOException {
    return find(target, inode);
  }

  /// Returns the layout of the source's version, which is empty if it was not recorded.
  Layout layout(Copy copy) throws IOException {
    return database
        .query(
            "SELECT " + source + "_layout FROM copy WHERE " + target + " = ?",
            row -> Optional.ofNullable(row.getBytes(1)),
            copy.target())
        .stream()
        .flatMap(Optional::stream)
        .map(Layout::parse)
        .findFirst()
        .orElse(Layout.EMPTY);
  }

  private Optional<Copy> find(String column, long inode) throws IOException {
    return database
        .query(
            "SELECT " + columns() + " FROM copy WHERE " + column + " = ?",
            row -> new Copy(row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4)),
            inode)
        .stream()
        .findFirst();
  }

  private String columns() {
    return source + ", " + source + "_version, " + target + ", " + target + "_version";
  }

  private boolean has(String name, String value) throws IOException {
    return database.number(
            "SELECT count(*) FROM property WHERE name = ? AND value = ?", name, value)
        > 0;
  }

  private void set(String name, String value) throws IOException {
    database.execute("REPLACE INTO property VALUES (?, ?)", name, value);
  }
}
