package io.skerry.sync.internal.state;

import io.skerry.proto.types.FormatLevel;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;

/// A SQLite database whose commits are durable. Thread-safe; calls are serialized.
public final class Database implements Closeable {
  private final String name;
  private final Connection connection;
  private final Map<String, PreparedStatement> statements = new HashMap<>();
  private boolean inTransaction;

  /// Converts the current row of a result.
  public interface RowReader<T> {
    T read(ResultSet row) throws SQLException, IOException;
  }

  /// The body of a transaction.
  public interface Work {
    void run() throws IOException;
  }

  /// The file is not an intact database.
  public static final class CorruptException extends IOException {
    private static final long serialVersionUID = 1L;

    CorruptException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  private Database(String name, Connection connection) {
    this.name = name;
    this.connection = connection;
  }

  /// Opens or creates a database.
  ///
  /// @param file empty for a database in memory
  /// @param format a positive number; a database with another one is refused and left untouched
  /// @param schema statements that initialize a new database
  public static Database open(Optional<Path> file, int format, List<String> schema)
      throws IOException {
    String name = file.map(Path::toString).orElse(":memory:");
    SQLiteConfig config = new SQLiteConfig();
    config.setGetGeneratedKeys(false);
    Database database;
    try {
      database =
          new Database(
              name,
              config.createConnection(
                  "jdbc:sqlite:" + file.map(path -> path.toUri().toString()).orElse(name)));
    } catch (SQLException e) {
      throw translate(name, e);
    }
    try {
      database.initialize(format, schema);
      return database;
    } catch (IOException e) {
      database.close();
      throw e;
    }
  }

  private void initialize(int format, List<String> schema) throws IOException {
    long found = number("PRAGMA user_version");
    if (found != 0 && found != format) {
      throw new IOException(FormatLevel.incompatibleData(name));
    }
    if (found == 0) {
      execute("PRAGMA auto_vacuum = INCREMENTAL");
    }
    for (String setting :
        List.of(
            "journal_mode = WAL",
            "synchronous = FULL",
            "fullfsync = ON", // On macOS, fsync leaves the data in the disk's cache.
            "temp_store = MEMORY",
            "journal_size_limit = 8388608")) {
      execute("PRAGMA " + setting);
    }
    if (found == 0) {
      transaction(() -> {
        for (String statement : schema) {
          execute(statement);
        }
        execute("PRAGMA user_version = " + format);
      });
    }
  }

  /// Runs `work` atomically, excluding other threads. A nested call joins the outer transaction.
  public synchronized void transaction(Work work) throws IOException {
    if (inTransaction) {
      work.run();
      return;
    }
    execute("BEGIN IMMEDIATE");
    inTransaction = true;
    try {
      work.run();
      execute("COMMIT");
    } catch (IOException | RuntimeException | Error e) {
      try {
        execute("ROLLBACK");
      } catch (IOException alreadyRolledBack) {
        e.addSuppressed(alreadyRolledBack);
      }
      throw e;
    } finally {
      inTransaction = false;
    }
  }

  /// Runs a statement and discards its result.
  public void execute(String sql, @Nullable Object... arguments) throws IOException {
    query(sql, row -> true, arguments);
  }

  /// Returns the first column of the first row.
  public long number(String sql, @Nullable Object... arguments) throws IOException {
    return query(sql, row -> row.getLong(1), arguments).get(0);
  }

  /// Returns all rows. The reader must not use the database.
  public synchronized <T> List<T> query(
      String sql, RowReader<T> reader, @Nullable Object... arguments) throws IOException {
    try {
      PreparedStatement statement = statements.remove(sql); // A failed statement cannot be reused.
      if (statement == null) {
        statement = connection.prepareStatement(sql);
      }
      for (int i = 0; i < arguments.length; i++) {
        statement.setObject(i + 1, arguments[i]);
      }
      List<T> rows = new ArrayList<>();
      if (statement.execute()) {
        try (ResultSet result = statement.getResultSet()) {
          while (result.next()) {
            rows.add(reader.read(result));
          }
        }
      }
      statements.put(sql, statement);
      return rows;
    } catch (SQLException e) {
      throw translate(name, e);
    }
  }

  /// Adds the rows of a table to a database with the same schema.
  public void copy(String table, Database target) throws IOException {
    RowReader<Object[]> columns =
        row -> {
          Object[] values = new Object[row.getMetaData().getColumnCount()];
          for (int i = 0; i < values.length; i++) {
            values[i] = row.getObject(i + 1);
          }
          return values;
        };
    for (Object[] values : query("SELECT * FROM " + table, columns)) {
      target.execute(
          "INSERT INTO " + table + " VALUES (?" + ", ?".repeat(values.length - 1) + ")", values);
    }
  }

  private static IOException translate(String name, SQLException e) {
    String message = name + ": " + e.getMessage();
    boolean corrupt =
        e.getErrorCode() == SQLiteErrorCode.SQLITE_CORRUPT.code
            || e.getErrorCode() == SQLiteErrorCode.SQLITE_NOTADB.code;
    return corrupt ? new CorruptException(message, e) : new IOException(message, e);
  }

  @Override
  public synchronized void close() throws IOException {
    try {
      connection.close();
    } catch (SQLException e) {
      throw translate(name, e);
    }
  }
}
