package io.skerry.sync.internal.folder;

import java.io.IOException;
import java.util.Set;

/// Gives a staged file the ownership, ACL and extended attributes that it would have if it had been
/// written in place, as far as the process is permitted to.
final class FileAccess {

  private static final Set<String> BOUND_TO_CONTENT =
      Set.of("security.capability", "security.ima", "security.evm");

  private FileAccess() {}

  /// Treats `file` as a new file in `directory`.
  static void inherit(Descriptor directory, Descriptor file, int mode) throws IOException {
    Stat status = directory.status();
    if ((status.mode() & 02000) != 0) {
      file.setOwners(-1, status.gid());
    }
    boolean inherits = copyXattr(directory, PosixAcl.DEFAULT, file, PosixAcl.ACCESS);
    file.setMode(mode & (inherits ? file.status().mode() | 0700 : 0777) & 0777);
  }

  /// Treats `file` as a new version of `original`.
  static void copy(Descriptor original, Descriptor file, int mode) throws IOException {
    Stat status = original.status();
    if (!file.setOwners(status.uid(), status.gid())) {
      file.setOwners(-1, status.gid());
    }
    boolean sameGroups = file.status().gid() == status.gid();
    for (String name : original.xattrNames()) {
      if (!BOUND_TO_CONTENT.contains(name)
          && !copyXattr(original, name, file, name)
          && name.equals(PosixAcl.ACCESS)) {
        sameGroups = false;
      }
    }
    // A different group gets no more than everyone has.
    file.setMode(withinMask(original, mode) & (sameGroups ? 0777 : 0707 | ((mode & 7) << 3)));
  }

  /// Limits a new mode, whose group bits are a grant, so that it does not raise the mask of an ACL.
  static int withinMask(Descriptor file, int mode) throws IOException {
    return PosixAcl.read(file, PosixAcl.ACCESS).isEmpty()
        ? mode
        : mode & (file.status().mode() | ~070);
  }

  private static boolean copyXattr(Descriptor from, String name, Descriptor to, String toName) {
    return from.xattr(name).filter(value -> to.setXattr(toName, value)).isPresent();
  }
}
