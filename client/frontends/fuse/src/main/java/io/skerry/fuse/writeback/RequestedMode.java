package io.skerry.fuse.writeback;

/// The mode with which a program creates an entry. An owner-only result makes the entry private,
/// unless only the umask caused it.
///
/// @param bits permission bits, within 07777
public record RequestedMode(int bits, int umask) {
  int effective() {
    return bits & ~umask;
  }

  boolean isOwnerOnlyByUmask() {
    return (bits & 077) != 0 && (effective() & 077) == 0;
  }
}
