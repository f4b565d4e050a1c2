package io.skerry.testkit.contract;

import java.util.List;

/// A way to the files of one directory. Paths are relative to it, "a/b", unless they begin with a
/// slash. Every failure is a {@link AdapterException}.
public interface FileSystemAdapter {
  OpenFile open(String path, Mode mode) throws AdapterException;

  void makeDirectory(String path) throws AdapterException;

  /// Names in any order.
  List<String> list(String path) throws AdapterException;

  /// Removes a file, a link or an empty directory.
  void delete(String path) throws AdapterException;

  /// @param replace whether something that has the new name gives way
  void rename(String source, String target, boolean replace) throws AdapterException;

  /// Renames in one step or not at all, also where the door would otherwise copy; replaces.
  void renameAtOnce(String source, String target) throws AdapterException;

  /// Copies a file with its permission bits.
  void copy(String source, String target, boolean replace) throws AdapterException;

  LinkAdapter links();

  AttributeAdapter attributes();

  AclAdapter acls();

  /// How a file is opened.
  enum Mode {
    /// What is there, for reading.
    READ,
    /// What is there, for reading and writing.
    UPDATE,
    /// What is there or a new file, for reading and writing.
    CREATE,
    /// A new file, for reading and writing.
    CREATE_NEW,
    /// What is there or a new file, without its content, for reading and writing.
    REPLACE,
    /// What is there or a new file, for writing at its end.
    APPEND
  }
}
