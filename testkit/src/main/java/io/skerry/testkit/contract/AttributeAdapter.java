package io.skerry.testkit.contract;

import java.time.Instant;
import java.util.List;

/// Access to file attributes and extended attributes. Methods follow symbolic links, except that
/// `status` lets the caller choose.
public interface AttributeAdapter {
  Status status(String path, boolean follow) throws AdapterException;

  void setMode(String path, int mode) throws AdapterException;

  /// Returns the owner's name or uid, in a form that is the same for all users of the front end.
  String owner(String path) throws AdapterException;

  void setOwner(String path, String owner) throws AdapterException;

  void setModified(String path, Instant time) throws AdapterException;

  /// Lists extended attribute names without the `user.` prefix.
  List<String> names(String path) throws AdapterException;

  byte[] get(String path, String name) throws AdapterException;

  void set(String path, String name, byte[] value) throws AdapterException;

  void remove(String path, String name) throws AdapterException;

  /// The file type.
  enum Kind {
    FILE,
    DIRECTORY,
    LINK,
    OTHER
  }

  /// The attributes of a file.
  ///
  /// @param mode the permission bits (mask 0777)
  /// @param links the hard link count
  record Status(Kind kind, long size, int mode, int links, Instant modified) {}
}
