package io.skerry.transfer.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.AclEntry;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.spi.PosixAcl;
import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskBackend;
import io.skerry.disk.DiskCall;
import io.skerry.disk.Stat;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.store.Losses;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Sets the attributes of a local file, without following a symbolic link.
///
/// @param label the path to show in messages
record LocalAttributes(
    DiskBackend disk, Descriptor directory, String name, String label, Losses losses) {
  private static final int SET_ID = 06000;

  /// The coarsest timestamp resolution in use, that of FAT.
  private static final long RESOLUTION_SECONDS = 2;

  /// Sets as many of the attributes as possible, reports the others, and returns the result.
  Stat apply(FileType type, EntryAttributes attributes) throws IOException {
    // Xattrs come first because they need write permission; chown clears the setuid bit.
    attributes.xattrs().forEach((key, value) -> setXattr("extended attribute " + key, key, value));
    int mode = attributes.mode();
    if (attributes.owner().isPresent() || attributes.group().isPresent()) {
      int uid = attributes.owner().map(Integer::parseUnsignedInt).orElse(-1);
      int gid = attributes.group().map(Integer::parseUnsignedInt).orElse(-1);
      if (!attempt("ownership", () -> directory.setOwners(name, uid, gid))) {
        mode &= ~SET_ID;
      }
    }
    if (type == FileType.DIRECTORY) {
      setAcl(PosixAcl.DEFAULT, attributes.defaultAcl());
    }
    boolean link = type == FileType.SYMBOLIC_LINK;
    int wanted =
        link || setAcl(PosixAcl.ACCESS, attributes.acl())
            ? mode
            : FileAcls.modeWithoutAcl(mode, attributes.acl());
    // The portable backend opens the file for each change, which the new mode may forbid.
    boolean timesSet =
        attempt(
            "timestamps", () -> directory.setTimes(name, attributes.mtime(), attributes.atime()));
    Optional<String> refusal =
        link ? Optional.empty() : failure(() -> directory.setMode(name, wanted));
    Stat result = directory.status(name);
    if (!result.exists()) {
      throw new NoSuchFileException(label);
    }
    // Some file systems accept values that they cannot hold.
    if (refusal.isPresent() || (!link && result.isUnix() && (result.mode() & 07777) != wanted)) {
      reportMode(wanted, result, refusal);
    }
    Instant mtime = attributes.mtime().orElse(result.mtime());
    if (timesSet
        && Math.abs(mtime.getEpochSecond() - result.mtime().getEpochSecond())
            > RESOLUTION_SECONDS) {
      report("modification time " + mtime, "stored as " + result.mtime());
    }
    return result;
  }

  private void reportMode(int wanted, Stat result, Optional<String> refusal) {
    Path path = directory.location().resolve(name);
    if (result.isUnix() && !new LocalEntry(disk, path, result, Optional.empty()).hasMode()) {
      losses.reportUnsupported(
          "the target disk stores no permissions; its mount options decide who can read the files");
    } else {
      report(
          "mode " + Integer.toOctalString(wanted),
          refusal.orElse("stored as " + Integer.toOctalString(result.mode() & 07777)));
    }
  }

  private boolean setAcl(String key, List<AclEntry> acl) {
    String kind = key.equals(PosixAcl.DEFAULT) ? "the default ACL" : "the ACL";
    if (!acl.isEmpty() && setXattr(kind, key, PosixAcl.encode(acl))) {
      return true;
    }
    // Remove what the file has inherited from its directory.
    return attempt(kind, () -> directory.removeXattr(name, key.getBytes(UTF_8))) && acl.isEmpty();
  }

  private boolean setXattr(String attribute, String key, byte[] value) {
    return attempt(attribute, () -> directory.setXattr(name, key.getBytes(UTF_8), value));
  }

  private boolean attempt(String attribute, DiskCall.Action change) {
    Optional<String> failure = failure(change);
    failure.ifPresent(reason -> report(attribute, reason));
    return failure.isEmpty();
  }

  private static Optional<String> failure(DiskCall.Action change) {
    try {
      change.run();
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(LocalStore.reasonOf(e));
    }
  }

  private void report(String attribute, String reason) {
    losses.report(label + ": cannot preserve " + attribute + ": " + reason);
  }
}
