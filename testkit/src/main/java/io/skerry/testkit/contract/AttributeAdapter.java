package io.skerry.testkit.contract;

import java.time.Instant;
import java.util.List;

/// What stands beside contents. All but `status` follow links.
public interface AttributeAdapter {
  Status status(String path, boolean follow) throws AdapterException;

  void setMode(String path, int mode) throws AdapterException;

  /// By a name or number that means the same for every user of this kind of door.
  String owner(String path) throws AdapterException;

  void setOwner(String path, String owner) throws AdapterException;

  void setModified(String path, Instant time) throws AdapterException;

  /// Names of extended attributes, without "user.".
  List<String> names(String path) throws AdapterException;

  byte[] get(String path, String name) throws AdapterException;

  void set(String path, String name, byte[] value) throws AdapterException;

  void remove(String path, String name) throws AdapterException;

  /// What a name stands for.
  enum Kind {
    FILE,
    DIRECTORY,
    LINK,
    OTHER
  }

  /// What is known of one name.
  ///
  /// @param mode permission bits, 0777
  /// @param links names of the file
  record Status(Kind kind, long size, int mode, int links, Instant modified) {}
}
