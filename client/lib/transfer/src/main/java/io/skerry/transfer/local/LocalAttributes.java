package io.skerry.transfer.local;

import io.skerry.client.AclEntry;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.spi.PosixAcl;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.disk.FileStat;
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
record LocalAttributes(LocalDisk disk, Path path, String label, Losses losses) {
  private static final int SET_ID = 06000;

  /// The coarsest timestamp resolution in use, that of FAT.
  private static final long RESOLUTION_SECONDS = 2;

  private interface Change {
    void run() throws IOException;
  }

  /// Sets as many of the attributes as possible, reports the others, and returns the result.
  FileStat apply(FileType type, EntryAttributes attributes) throws IOException {
    // Xattrs come first because they need write permission; chown clears the setuid bit.
    attributes
        .xattrs()
        .forEach((name, value) ->
            attempt("extended attribute " + name, () -> disk.setXattr(path, name, value)));
    int mode = attributes.mode();
    if (attributes.owner().isPresent() || attributes.group().isPresent()) {
      int uid = attributes.owner().map(Integer::parseUnsignedInt).orElse(-1);
      int gid = attributes.group().map(Integer::parseUnsignedInt).orElse(-1);
      if (!attempt("ownership", () -> disk.setOwners(path, uid, gid))) {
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
        attempt("timestamps", () -> disk.setTimes(path, attributes.mtime(), attributes.atime()));
    Optional<String> refusal = link ? Optional.empty() : failure(() -> disk.setMode(path, wanted));
    FileStat result =
        disk.find(path, /* follow= */ false).orElseThrow(() -> new NoSuchFileException(label));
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

  private void reportMode(int wanted, FileStat result, Optional<String> refusal) {
    if (result.isUnix() && !new LocalEntry(disk, path, result, Optional.empty()).hasMode()) {
      losses.reportUnsupported(
          "the target disk stores no permissions; its mount options decide who can read the files");
    } else {
      report(
          "mode " + Integer.toOctalString(wanted),
          refusal.orElse("stored as " + Integer.toOctalString(result.mode() & 07777)));
    }
  }

  private boolean setAcl(String name, List<AclEntry> acl) {
    String kind = name.equals(PosixAcl.DEFAULT) ? "the default ACL" : "the ACL";
    if (!acl.isEmpty() && attempt(kind, () -> disk.setXattr(path, name, PosixAcl.encode(acl)))) {
      return true;
    }
    // Remove what the file has inherited from its directory.
    return attempt(kind, () -> disk.removeXattr(path, name)) && acl.isEmpty();
  }

  private boolean attempt(String attribute, Change change) {
    Optional<String> failure = failure(change);
    failure.ifPresent(reason -> report(attribute, reason));
    return failure.isEmpty();
  }

  private static Optional<String> failure(Change change) {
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
