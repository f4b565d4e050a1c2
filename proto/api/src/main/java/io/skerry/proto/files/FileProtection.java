package io.skerry.proto.files;

/// The mode and owner of a file that replaces another. On Windows, a private file has an ACL that
/// names only the current user, and a readable one inherits the ACL of its directory.
public enum FileProtection {
  /// Mode 0600 from the moment of creation.
  PRIVATE,
  /// Mode 0644, less the umask.
  READABLE,
  /// Like [#PRIVATE], with the owner of the replaced file. For a secret that root changes on behalf
  /// of a service.
  PRIVATE_SAME_OWNER,
  /// The mode, owner and group of the replaced file, or its ACL on Windows. Like [#PRIVATE] if
  /// there is no such file.
  UNCHANGED
}
