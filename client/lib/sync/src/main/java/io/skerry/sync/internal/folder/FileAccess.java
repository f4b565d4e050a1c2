package io.skerry.sync.internal.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.AclEntry;
import io.skerry.client.spi.PosixAcl;
import io.skerry.disk.Descriptor;
import io.skerry.disk.Stat;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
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
    boolean inherits =
        copyXattr(
            directory, PosixAcl.DEFAULT.getBytes(UTF_8), file, PosixAcl.ACCESS.getBytes(UTF_8));
    file.setMode(mode & (inherits ? file.status().mode() | 0700 : 0777) & 0777);
  }

  /// Treats `file` as a new version of `original`.
  static void copy(Descriptor original, Descriptor file, int mode) throws IOException {
    Stat status = original.status();
    if (!file.setOwners(status.uid(), status.gid())) {
      file.setOwners(-1, status.gid());
    }
    boolean sameGroups = file.status().gid() == status.gid();
    for (byte[] key : readableKeys(original)) {
      String name = new String(key, UTF_8);
      if (!BOUND_TO_CONTENT.contains(name)
          && !copyXattr(original, key, file, key)
          && name.equals(PosixAcl.ACCESS)) {
        sameGroups = false;
      }
    }
    // A different group gets no more than everyone has.
    file.setMode(withinMask(original, mode) & (sameGroups ? 0777 : 0707 | ((mode & 7) << 3)));
  }

  /// Limits a new mode, whose group bits are a grant, so that it does not raise the mask of an ACL.
  static int withinMask(Descriptor file, int mode) throws IOException {
    return acl(file, PosixAcl.ACCESS).isEmpty() ? mode : mode & (file.status().mode() | ~070);
  }

  /// Returns the entries of an ACL, with numeric names; empty if there is no such ACL.
  ///
  /// @param attribute [PosixAcl#ACCESS] or [PosixAcl#DEFAULT]
  static List<AclEntry> acl(Descriptor file, String attribute) {
    try {
      return file.xattr("", attribute.getBytes(UTF_8)).flatMap(PosixAcl::decode).orElse(List.of());
    } catch (IOException e) {
      return List.of();
    }
  }

  private static List<byte[]> readableKeys(Descriptor file) {
    try {
      return file.xattrKeys("");
    } catch (IOException e) {
      return List.of();
    }
  }

  private static boolean copyXattr(Descriptor from, byte[] key, Descriptor to, byte[] toKey) {
    try {
      Optional<byte[]> value = from.xattr("", key);
      if (value.isPresent()) {
        to.setXattr("", toKey, value.get());
      }
      return value.isPresent();
    } catch (IOException e) {
      return false;
    }
  }
}
