package io.skerry.testkit.contract;

import java.util.Map;

/// Access to the named-user entries of POSIX ACLs. Permission bits are read 4, write 2, execute 1.
public interface AclAdapter {
  /// Replaces an ACL with one that grants full access to the owner, the given permissions to the
  /// named users, and nothing to others.
  void setUsers(String path, Scope scope, Map<String, Integer> permissions) throws AdapterException;

  Map<String, Integer> users(String path, Scope scope) throws AdapterException;

  /// The type of ACL.
  enum Scope {
    /// Controls access to the file or directory itself.
    ACCESS,
    /// Inherited by new entries of a directory.
    DEFAULT
  }
}
