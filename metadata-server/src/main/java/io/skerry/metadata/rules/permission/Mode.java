package io.skerry.metadata.rules.permission;

/// The permission bits that something new is asked to have.
///
/// @param umask bits that go, as the caller's process has it
public record Mode(int bits, int umask) {
  /// These bits as they are.
  public static Mode of(int bits) {
    return new Mode(bits, 0);
  }

  /// All that is asked for, where the mask has no say.
  public int unmasked() {
    return bits & Permissions.MAX_MODE;
  }

  /// What is left after the mask.
  public int effective() {
    return bits & Permissions.MAX_MODE & ~(umask & 0777);
  }
}
