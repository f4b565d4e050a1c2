package io.skerry.transfer.restore;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import io.skerry.transfer.HardLinkTable;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Makes a file or tree equal to its state in a snapshot, without copying data. Immutable.
///
/// A restore is not atomic and keeps no state: repeating an interrupted one skips what is already
/// equal. Memory use grows only with the depth of the tree and the number of hard-linked files.
public final class SnapshotRestore {
  private static final DateTimeFormatter SAFETY_NAME =
      DateTimeFormatter.ofPattern("'before-restore-'yyyyMMdd-HHmmss-SSS", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private final Skerry client;
  private final SnapshotStatus snapshot;

  /// The entries in the snapshot from its root down to the one to restore.
  private final List<FileStatus> sources;

  private final Access access;

  /// How much of the access that others had in the snapshot returns.
  public enum Access {
    /// Modes and ACLs, except that entries that have been made private since stay private.
    KEEP_PRIVATE,
    /// All modes and ACLs.
    MODES,
    /// Also shares and share links, for the administrator who runs a failover. Those that have been
    /// withdrawn stay without effect.
    SHARING
  }

  private SnapshotRestore(
      Skerry client, SnapshotStatus snapshot, List<FileStatus> sources, Access access) {
    this.access = access;
    this.client = client;
    this.snapshot = snapshot;
    this.sources = List.copyOf(sources);
  }

  /// Looks up what to restore and changes nothing.
  ///
  /// @param name the name of the snapshot
  /// @param path components below the namespace root; empty for the whole namespace. Symbolic links
  ///   are not followed.
  /// @throws SkerryException NOT_FOUND if there is no such snapshot or no such path in it
  public static SnapshotRestore of(Skerry client, String namespace, String name, List<String> path)
      throws SkerryException {
    FileSystem files = client.files();
    String root = "/" + namespace;
    SnapshotStatus snapshot =
        files.snapshots().list(namespace).stream()
            .filter(it -> it.name().equals(name))
            .findFirst()
            .orElseThrow(() ->
                SkerryException.of(ErrorCode.NOT_FOUND, root, "No such snapshot: \"" + name + '"'));
    FileStatus entry = files.stat(snapshot.path());
    List<FileStatus> sources = new ArrayList<>(List.of(entry));
    for (String component : path) {
      String child = entry.path() + '/' + component;
      if (Name.validate(component).isPresent()) {
        throw SkerryException.of(ErrorCode.INVALID_ARGUMENT, child);
      }
      if (!entry.isDirectory()) {
        throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, entry.path());
      }
      entry = files.stat(PinnedPath.inDirectory(child, entry.inode()));
      sources.add(entry);
    }
    return new SnapshotRestore(client, snapshot, sources, Access.KEEP_PRIVATE);
  }

  /// Returns a restore that differs from the default, [Access#KEEP_PRIVATE].
  public SnapshotRestore with(Access restored) {
    return new SnapshotRestore(client, snapshot, sources, restored);
  }

  /// Takes a safety snapshot, then restores. Missing ancestors of the path are created. Everything
  /// that is overwritten or deleted is in the safety snapshot. An interrupt stops the restore.
  ///
  /// @throws IOException if the safety snapshot cannot be taken, in which case nothing changes, or
  ///   if the cluster becomes unavailable. Failures of single entries go to the listener.
  public void run(RestoreListener listener) throws IOException {
    SnapshotStatus safety =
        client.files().snapshots().create(snapshot.namespace(), SAFETY_NAME.format(Instant.now()));
    listener.started(safety);
    restore(Optional.of(safety), listener);
  }

  /// Reports what [#run] would attempt. Takes no snapshot and changes nothing.
  public void dryRun(RestoreListener listener) throws IOException {
    restore(Optional.empty(), listener);
  }

  private void restore(Optional<SnapshotStatus> safety, RestoreListener listener)
      throws IOException {
    var context =
        new RestoreContext(client.files(), client.cluster().whoAmI(), snapshot, safety, access);
    try (HardLinkTable links = new HardLinkTable()) {
      new TreeRestore(context, new FileRestore(context, links), listener).run(sources);
    }
  }
}
