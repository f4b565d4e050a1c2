package io.skerry.sync.namespace;

import io.skerry.client.FileStatus;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.types.FileType;
import io.skerry.sync.Backlog;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.state.Database;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/// The differences that one round has found. They are on disk only to bound memory use; every round
/// starts with an empty list. Paths serve only for messages and heuristics. Thread-safe.
record Worklist(Database database) {
  static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE hint (directory INTEGER, name TEXT, UNIQUE (directory, name))",
          "CREATE TABLE node (source INTEGER UNIQUE, target INTEGER, path TEXT, directory INTEGER,"
              + " outdated INTEGER)",
          "CREATE TABLE missing (parent INTEGER, name TEXT, path TEXT, source INTEGER, type TEXT,"
              + " size INTEGER, sole INTEGER, replacing INTEGER)",
          "CREATE INDEX missing_source ON missing (source)",
          "CREATE TABLE stage (id INTEGER PRIMARY KEY, parent INTEGER, target INTEGER)",
          "CREATE TABLE stray (parent INTEGER, name TEXT, path TEXT, inode INTEGER, type TEXT,"
              + " sole INTEGER, fate TEXT)",
          "CREATE INDEX stray_inode ON stray (inode, fate)");

  /// A query for the inodes of the target that lose their last name.
  static final String DELETED_INODES = "SELECT inode FROM stray WHERE sole AND fate <> 'MOVED'";

  static final int PAGE_ROWS = 2_048;

  private static final int MAX_PATH_CHARS = 8_192;

  /// Returns the path of an entry. The middle of a very long one is left out, because the paths of
  /// a deep tree would need space in proportion to the square of its depth.
  static String path(String directory, String name) {
    return directory.length() > MAX_PATH_CHARS
        ? directory.substring(0, directory.lastIndexOf('/', MAX_PATH_CHARS)) + "/.../" + name
        : TreePath.child(directory, name);
  }

  /// An inode of the source that the round examines.
  ///
  /// @param source for a directory that only the target has, the negated `target`
  /// @param target its copy, or 0
  record Node(long source, long target, String path, boolean directory) {}

  /// A name that the target lacks.
  ///
  /// @param parent its directory at the target
  /// @param target the copy of the inode `source`, or 0
  /// @param size in bytes
  /// @param replacing whether the name was in use
  record Missing(
      long row,
      long parent,
      String name,
      String path,
      long source,
      long target,
      FileType type,
      long size,
      boolean replacing) {}

  /// A name at the target that must not refer to `inode`.
  record Stray(long parent, String name, String path, long inode, FileType type, Fate fate) {}

  /// How a stray name disappears.
  enum Fate {
    DELETED,
    DELETED_WITH_PARENT,
    REPLACED,
    MOVED
  }

  /// Selects missing names whose directory exists.
  enum Stage {
    NEW_DIRECTORIES("n.directory AND n.target IS NULL"),
    /// One name for each file that is being moved.
    FILE_MOVES(Stage.MOVED + " AND NOT n.directory"),
    DIRECTORY_MOVES(Stage.MOVED + " AND n.directory"),
    /// The [#NEW_FILES] of which some name is still in use.
    REPLACEMENTS(
        Stage.UNCOPIED
            + " AND EXISTS (SELECT 1 FROM missing WHERE source = m.source AND replacing)"),
    /// One name for each file that has no copy.
    NEW_FILES(Stage.UNCOPIED),
    LINKS("n.target > 0 AND NOT n.directory");

    private static final String FIRST =
        "m.rowid = (SELECT min(rowid) FROM missing WHERE source = m.source) AND ";
    private static final String MOVED =
        FIRST + "EXISTS (SELECT 1 FROM stray WHERE inode = n.target AND fate = 'MOVED')";
    private static final String UNCOPIED = FIRST + "n.target IS NULL AND m.type <> 'DIRECTORY'";

    private final String condition;

    Stage(String condition) {
      this.condition = condition;
    }
  }

  void clear() throws IOException {
    for (String table : List.of("hint", "node", "missing", "stray")) {
      database.execute("DELETE FROM " + table);
    }
  }

  void hint(long directory, String name) throws IOException {
    database.execute("INSERT OR IGNORE INTO hint VALUES (?, ?)", directory, name);
  }

  List<String> hints(long directory, int limit) throws IOException {
    return database.query(
        "SELECT name FROM hint WHERE directory = ? LIMIT ?",
        row -> row.getString(1),
        directory,
        limit);
  }

  /// Adds a node unless it is present.
  ///
  /// @param outdated whether the attributes of the copy may differ
  void add(Node node, boolean outdated) throws IOException {
    database.execute(
        "INSERT INTO node VALUES (?, nullif(?, 0), ?, ?, ?)"
            + " ON CONFLICT (source) DO UPDATE SET outdated = outdated OR excluded.outdated",
        node.source(),
        node.target(),
        node.path(),
        node.directory(),
        outdated);
  }

  /// Sets the copy of an inode; 0 for none.
  void setTarget(long source, long target) throws IOException {
    database.execute(
        "INSERT INTO node VALUES (?, nullif(?, 0), '', 0, 0)"
            + " ON CONFLICT (source) DO UPDATE SET target = excluded.target",
        source,
        target);
  }

  void addMissing(Node parent, FileStatus entry, boolean replacing) throws IOException {
    database.execute(
        "INSERT INTO missing VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
        parent.source(),
        entry.name(),
        path(parent.path(), entry.name()),
        InodeTree.number(entry),
        entry.type().name(),
        entry.isRegular() ? entry.size() : 0,
        hasOneName(entry),
        replacing);
  }

  void addStray(Node parent, FileStatus entry, Fate fate) throws IOException {
    database.execute(
        "INSERT INTO stray VALUES (?, ?, ?, ?, ?, ?, ?)",
        parent.target(),
        entry.name(),
        path(parent.path(), entry.name()),
        entry.inode(),
        entry.type().name(),
        hasOneName(entry),
        fate.name());
  }

  static boolean hasOneName(FileStatus entry) {
    return entry.isDirectory() || entry.links() == 1;
  }

  /// Matches stray names with missing ones, and returns whether any inode must be moved.
  boolean planMoves() throws IOException {
    // A copy without any name is in a deleted tree.
    database.execute(
        "UPDATE node SET target = NULL WHERE NOT directory"
            + " AND EXISTS (SELECT 1 FROM missing WHERE source = node.source AND sole)"
            + " AND NOT EXISTS (SELECT 1 FROM stray WHERE inode = node.target)");
    database.execute(
        "UPDATE stray SET fate = 'MOVED' WHERE rowid IN"
            + " (SELECT (SELECT min(rowid) FROM stray WHERE inode = node.target) FROM node"
            + " WHERE EXISTS (SELECT 1 FROM missing WHERE source = node.source))");
    return database.number("SELECT count(*) FROM stray WHERE fate = 'MOVED'") > 0;
  }

  /// Returns the path that a moved inode of the target had.
  String origin(long inode) throws IOException {
    return database
        .query(
            "SELECT path FROM stray WHERE inode = ? AND fate = 'MOVED'",
            row -> row.getString(1),
            inode)
        .get(0);
  }

  void remove(Missing name) throws IOException {
    database.execute("DELETE FROM missing WHERE rowid = ?", name.row());
  }

  /// Returns the number of missing names and the size of their files.
  Backlog backlog() throws IOException {
    return database
        .query(
            "SELECT count(*), total(size) FROM missing",
            row -> new Backlog(row.getLong(1), row.getLong(2)))
        .get(0);
  }

  /// Visits all nodes, including those that `action` adds.
  void forNodes(Parallel.Action<List<Node>> action) throws IOException {
    forNodes("1", action);
  }

  private void forNodes(String condition, Parallel.Action<List<Node>> action) throws IOException {
    forPages(
        "source, target, path, directory FROM node m WHERE " + condition,
        row -> new Node(row.getLong(2), row.getLong(3), row.getString(4), row.getBoolean(5)),
        action);
  }

  void forOutdated(Parallel.Action<List<Node>> action) throws IOException {
    forNodes("outdated AND target > 0", action);
  }

  /// Records that the attributes of a node's copy are final.
  void markCurrent(Node node) throws IOException {
    database.execute("UPDATE node SET outdated = 0 WHERE source = ?", node.source());
  }

  void forDirectories(Parallel.Action<List<Node>> action) throws IOException {
    forNodes("directory AND target > 0", action);
  }

  void forStrays(Parallel.Action<List<Stray>> action) throws IOException {
    forPages(
        "parent, name, path, inode, type, fate FROM stray m WHERE 1",
        row ->
            new Stray(
                row.getLong(2),
                row.getString(3),
                row.getString(4),
                row.getLong(5),
                FileType.valueOf(row.getString(6)),
                Fate.valueOf(row.getString(7))),
        action);
  }

  /// Visits the names of a stage once, even if `action` removes some of them.
  void forMissing(Stage stage, Parallel.Action<List<Missing>> action) throws IOException {
    database.execute("DELETE FROM stage");
    database.execute(
        "INSERT INTO stage SELECT m.rowid, p.target, n.target FROM missing m"
            + " JOIN node p ON p.source = m.parent LEFT JOIN node n ON n.source = m.source"
            + " WHERE p.target > 0 AND "
            + stage.condition);
    forPages(
        "m.parent, name, path, source, target, type, size, replacing"
            + " FROM stage m CROSS JOIN missing WHERE missing.rowid = m.id",
        Worklist::missing,
        action);
  }

  /// Returns the missing names of an inode of the source that has no copy.
  List<Missing> missingNames(long source) throws IOException {
    return database.query(
        "SELECT m.rowid, p.target, name, m.path, m.source, 0, type, size, replacing"
            + " FROM missing m JOIN node p ON p.source = m.parent WHERE m.source = ?",
        Worklist::missing,
        source);
  }

  private static Missing missing(ResultSet row) throws SQLException {
    return new Missing(
        row.getLong(1),
        row.getLong(2),
        row.getString(3),
        row.getString(4),
        row.getLong(5),
        row.getLong(6),
        FileType.valueOf(row.getString(7)),
        row.getLong(8),
        row.getBoolean(9));
  }

  private <T> void forPages(
      String query, Database.RowReader<T> reader, Parallel.Action<List<T>> action)
      throws IOException {
    for (long last = 0; ; ) {
      List<Map.Entry<Long, T>> page =
          database.query(
              "SELECT m.rowid, " + query + " AND m.rowid > ? ORDER BY m.rowid LIMIT ?",
              row -> Map.entry(row.getLong(1), reader.read(row)),
              last,
              PAGE_ROWS);
      if (page.isEmpty()) {
        return;
      }
      last = page.get(page.size() - 1).getKey();
      action.accept(page.stream().map(Map.Entry::getValue).toList());
    }
  }
}
