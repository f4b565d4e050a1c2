package io.skerry.testkit.contract;

import java.util.Map;

/// Access control lists, as far as they name users. Rights are read 4, write 2, execute 1.
public interface AclAdapter {
  /// Replaces a list by one that gives the owner everything, these users their rights, and nobody
  /// else anything.
  void setUsers(String path, Scope scope, Map<String, Integer> rights) throws AdapterException;

  Map<String, Integer> users(String path, Scope scope) throws AdapterException;

  /// Which list is meant.
  enum Scope {
    /// Who may do what.
    ACCESS,
    /// What new entries of a directory start with.
    DEFAULT
  }
}
