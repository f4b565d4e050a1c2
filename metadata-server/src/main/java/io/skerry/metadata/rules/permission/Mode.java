package io.skerry.metadata.rules.permission;

/// The requested mode of a new inode.
///
/// @param umask the umask of the calling process
public record Mode(int bits, int umask) {
  /// Returns a mode with no umask.
  public static Mode of(int bits) {
    return new Mode(bits, 0);
  }

  /// Returns the requested bits, ignoring the umask.
  public int unmasked() {
    return bits & Permissions.MAX_MODE;
  }

  /// Returns the bits after applying the umask.
  public int effective() {
    return bits & Permissions.MAX_MODE & ~(umask & 0777);
  }
}
