package io.skerry.testkit.contract;

import java.util.List;

/// Adapts a front end to the contract tests. Paths are relative to the test directory unless they
/// start with a slash. All failures are reported as {@link AdapterException}.
public interface FileSystemAdapter {
  OpenFile open(String path, Mode mode) throws AdapterException;

  void makeDirectory(String path) throws AdapterException;

  /// Returns the names in a directory, in any order.
  List<String> list(String path) throws AdapterException;

  /// Removes a file, a link or an empty directory.
  void delete(String path) throws AdapterException;

  /// @param replace whether to replace an existing target
  void rename(String source, String target, boolean replace) throws AdapterException;

  /// Renames atomically, replacing any existing target. Never falls back to copying.
  void renameAtomically(String source, String target) throws AdapterException;

  /// Copies a file with its permission bits.
  void copy(String source, String target, boolean replace) throws AdapterException;

  LinkAdapter links();

  AttributeAdapter attributes();

  AclAdapter acls();

  /// How a file is opened.
  enum Mode {
    /// Opens an existing file for reading.
    READ,
    /// Opens an existing file for reading and writing.
    UPDATE,
    /// Opens or creates a file for reading and writing.
    CREATE,
    /// Creates a file for reading and writing, and fails if it exists.
    CREATE_NEW,
    /// Creates or truncates a file for reading and writing.
    REPLACE,
    /// Opens or creates a file for appending.
    APPEND
  }
}
