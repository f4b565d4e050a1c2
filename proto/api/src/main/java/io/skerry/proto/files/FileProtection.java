package io.skerry.proto.files;

/// The mode and owner of a file that replaces another. Ignored on file systems without POSIX
/// attributes.
public enum FileProtection {
  /// Mode 0600 from the moment of creation.
  PRIVATE,
  /// Mode 0644, less the umask.
  READABLE,
  /// Like [#PRIVATE], with the owner of the replaced file. For a secret that root changes on behalf
  /// of a service.
  PRIVATE_SAME_OWNER,
  /// The mode, owner and group of the replaced file, or like [#PRIVATE] if there is none.
  UNCHANGED
}
