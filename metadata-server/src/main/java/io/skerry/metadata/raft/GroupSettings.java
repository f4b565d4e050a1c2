package io.skerry.metadata.raft;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/// Configuration of one replica of a metadata group.
///
/// @param directory contains the replica's store, log, vote and snapshots
/// @param self the host:port at which peers reach this server
/// @param voters the host:port of each initial voter, including `self`, or empty if the leader of
///   an existing group will add this server. Used only while the log is empty.
/// @param openFileLeaseMillis how long an open-file lease lasts without renewal
/// @param minFreeBytes free space below which the disk counts as full
/// @param fatal called once, on a dedicated thread, when the replica can no longer apply entries;
///   should terminate the process
@RecordBuilder
public record GroupSettings(
    int group,
    String cluster,
    long incarnation,
    Path directory,
    String self,
    List<String> voters,
    int electionTimeoutMillis,
    int openFileLeaseMillis,
    long minFreeBytes,
    Consumer<Throwable> fatal)
    implements GroupSettingsBuilder.With {

  private static final int OPEN_FILE_LEASE_MILLIS = 60_000;
  private static final long MIN_FREE_BYTES = 512L << 20;

  public GroupSettings {
    voters = List.copyOf(voters);
    if (!voters.isEmpty() && !voters.contains(self)) {
      throw new IllegalArgumentException(
          "this server, " + self + ", is not among the voters " + voters);
    }
  }

  /// Returns the Raft group name. It includes the incarnation to fence servers of earlier ones.
  String name() {
    return "group-" + group + '-' + Long.toHexString(incarnation);
  }

  /// Creates settings with the default open-file lease duration and disk reserve. Only internal
  /// commands are accepted when the disk is full.
  public GroupSettings(
      int group,
      String cluster,
      long incarnation,
      Path directory,
      String self,
      List<String> voters,
      int electionTimeoutMillis,
      Consumer<Throwable> fatal) {
    this(
        group,
        cluster,
        incarnation,
        directory,
        self,
        voters,
        electionTimeoutMillis,
        OPEN_FILE_LEASE_MILLIS,
        MIN_FREE_BYTES,
        fatal);
  }

  /// Returns a copy with a different disk reserve.
  public GroupSettings withReserve(long freeBytes) {
    return withMinFreeBytes(freeBytes);
  }

  /// Returns a copy with a different open-file lease duration.
  public GroupSettings withOpenFileLease(int millis) {
    return withOpenFileLeaseMillis(millis);
  }
}
