package io.skerry.sync.internal.folder;

import static io.skerry.transfer.linux.Libc.cString;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.transfer.linux.Libc;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/// Gives a staged file the ownership, ACL and extended attributes that it would have if it had been
/// written in place, as far as the process is permitted to.
final class FileAccess {

  private static final Set<String> BOUND_TO_CONTENT =
      Set.of("security.capability", "security.ima", "security.evm");

  private FileAccess() {}

  /// Restricts a directory to its owner and stops it from passing on a group or an ACL.
  static void makePrivate(Descriptor directory) throws IOException {
    Libc.fremovexattr(directory.number(), cString(PosixAcl.DEFAULT));
    directory.setMode(0700);
  }

  /// Treats `file` as a new file in `directory`.
  static void inherit(Descriptor directory, Descriptor file, int mode) throws IOException {
    Statx status = directory.status();
    if ((status.mode() & 02000) != 0) {
      Libc.fchown(file.number(), -1, status.gid());
    }
    boolean inherits =
        copyAttribute(directory, cString(PosixAcl.DEFAULT), file, cString(PosixAcl.ACCESS));
    file.setMode(mode & (inherits ? file.status().mode() | 0700 : 0777) & 0777);
  }

  /// Treats `file` as a new version of `original`.
  static void copy(Descriptor original, Descriptor file, int mode) throws IOException {
    Statx status = original.status();
    if (Libc.fchown(file.number(), status.uid(), status.gid()) < 0) {
      Libc.fchown(file.number(), -1, status.gid());
    }
    boolean sameGroups = file.status().gid() == status.gid();
    byte[] names = new byte[(int) Math.max(0, Libc.flistxattr(original.number(), new byte[1], 0))];
    long end = names.length == 0 ? 0 : Libc.flistxattr(original.number(), names, names.length);
    for (int at = 0; at < end; ) {
      byte[] name = FileNames.untilNul(names, at);
      String text = new String(name, UTF_8);
      byte[] key = Arrays.copyOf(name, name.length + 1);
      if (!BOUND_TO_CONTENT.contains(text)
          && !copyAttribute(original, key, file, key)
          && text.equals(PosixAcl.ACCESS)) {
        sameGroups = false;
      }
      at += key.length;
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

  private static boolean copyAttribute(Descriptor from, byte[] name, Descriptor to, byte[] toName) {
    return attribute(from, name)
        .filter(
            value ->
                Libc.fsetxattr(
                        to.number(),
                        toName,
                        Arrays.copyOf(value, value.length + 1),
                        value.length,
                        0)
                    == 0)
        .isPresent();
  }

  /// Returns the value of an extended attribute, if it exists and is readable.
  static Optional<byte[]> attribute(Descriptor file, byte[] name) {
    long size = Libc.fgetxattr(file.number(), name, new byte[1], 0);
    if (size < 0) {
      return Optional.empty();
    }
    byte[] value = new byte[(int) size + 1];
    size = Libc.fgetxattr(file.number(), name, value, value.length);
    return size < 0 ? Optional.empty() : Optional.of(Arrays.copyOf(value, (int) size));
  }
}
