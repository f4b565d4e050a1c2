package io.skerry.sync.internal.folder;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.skerry.disk.Descriptor;
import io.skerry.disk.Stat;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// Recognizes the files of databases and disk images that are open for writing. Such a file is
/// inconsistent during a transaction, and without its log between transactions. An open descriptor
/// alone does not identify one, because editors and loggers keep their files open too.
///
/// An instance caches its results. Not thread-safe.
final class OpenDatabases {

  private static final Pattern EXTENSION =
      Pattern.compile(
          ".*\\.(db3?|sqlite3?|duckdb|mdb|accdb|fdb|realm|mdf|ldf|qcow2|vdi|vmdk|vhdx?|img)",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  /// The headers of SQLite, DuckDB and H2, and on little-endian machines of bbolt and LMDB.
  private static final Pattern HEADER =
      Pattern.compile(
          "SQLite format 3\\x00|.{8}DUCK|H:2,|.{16}(\\xed\\xda\\x0c\\xed|\\xde\\xc0\\xef\\xbe)",
          Pattern.DOTALL);

  private static final int HEADER_BYTES = 20;

  /// Divides the size of each file with a [#HEADER].
  private static final int MIN_PAGE_BYTES = 512;

  /// What SQLite and DuckDB append to the name of a database for its logs and its index.
  private static final List<String> LOGS = List.of("-wal", "-journal", ".wal");

  private static final List<String> COMPANIONS = List.of("-wal", "-journal", ".wal", "-shm");

  /// Files that InnoDB, WiredTiger, Derby and LMDB keep open in the directory of a database.
  private static final List<String> DIRECTORY_LOCKS =
      List.of("ibdata1", "WiredTiger.lock", "db.lck", "lock.mdb");

  private final FolderTree tree;
  private final Map<String, Boolean> directories = new HashMap<>();

  private OpenDatabases(FolderTree tree) {
    this.tree = tree;
  }

  /// See `Endpoint.inOpenDatabases`.
  static Set<String> select(FolderTree tree, Collection<String> paths) {
    OpenDatabases databases = new OpenDatabases(tree);
    Map<String, Set<String>> byParent = new HashMap<>();
    paths.forEach(
        it -> byParent.computeIfAbsent(TreePath.parent(it), key -> new HashSet<>()).add(it));
    Set<String> selected = new HashSet<>();
    byParent.forEach((directory, entries) ->
        selected.addAll(
            databases.isInOpenDirectory(directory) ? entries : databases.openFiles(entries)));
    return selected;
  }

  private boolean isInOpenDirectory(String directory) {
    Boolean open = directories.get(directory);
    if (open == null) {
      open =
          (!directory.isEmpty() && isInOpenDirectory(TreePath.parent(directory)))
              || isOpenDirectory(directory);
      directories.put(directory, open);
    }
    return open;
  }

  private boolean isOpenDirectory(String path) {
    try (Descriptor directory = tree.openParent(TreePath.child(path, "LOCK"))) {
      for (String lock : DIRECTORY_LOCKS) {
        if (hasWriter(directory, lock)) {
          return true;
        }
      }
      // LevelDB and RocksDB; PostgreSQL, which removes its lock file when it stops.
      return (hasWriter(directory, "LOCK") && directory.finds("CURRENT"))
          || (directory.finds("postmaster.pid") && directory.finds("PG_VERSION"));
    } catch (IOException e) {
      return false; // It is missing, or reading its files reports the error.
    }
  }

  private static boolean hasWriter(Descriptor directory, String name) throws IOException {
    return directory.status(name).isFile() && directory.hasWriter(name);
  }

  /// @param paths have the same parent
  private List<String> openFiles(Set<String> paths) {
    try (Descriptor directory = tree.openParent(paths.iterator().next())) {
      return paths.stream().filter(it -> belongsToOpenFile(directory, TreePath.name(it))).toList();
    } catch (IOException e) {
      return List.of();
    }
  }

  private static boolean belongsToOpenFile(Descriptor directory, String name) {
    try {
      for (String suffix : COMPANIONS) {
        if (name.endsWith(suffix) && !name.equals(suffix)) {
          String main = name.substring(0, name.length() - suffix.length());
          if (TreePath.isValidName(main)
              && directory.status(main).isFile()
              && isOpen(directory, main)) {
            return true;
          }
        }
      }
      Stat status = directory.status(name);
      boolean named = EXTENSION.matcher(name).matches();
      return status.isFile()
          && (named || (status.size() > 0 && status.size() % MIN_PAGE_BYTES == 0))
          && isOpen(directory, name)
          && (named || hasLog(directory, name) || hasHeader(directory, name));
    } catch (IOException e) {
      return false;
    }
  }

  /// Where the system cannot tell, a database counts as open while its log has records.
  private static boolean isOpen(Descriptor directory, String name) throws IOException {
    return directory.hasWriter(name) || (hasLog(directory, name) && !directory.hasNoWriter(name));
  }

  /// SQLite ends a transaction by deleting or truncating its journal, or by zeroing the header.
  private static boolean hasLog(Descriptor directory, String database) throws IOException {
    for (String suffix : LOGS) {
      String log = database + suffix;
      if (directory.status(log).isFile()
          && header(directory, log).chars().anyMatch(it -> it != 0)) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasHeader(Descriptor directory, String name) throws IOException {
    return HEADER.matcher(header(directory, name)).lookingAt();
  }

  private static String header(Descriptor directory, String name) throws IOException {
    try (Descriptor file = directory.open(name)) {
      return new String(file.read(0, HEADER_BYTES), ISO_8859_1);
    }
  }
}
