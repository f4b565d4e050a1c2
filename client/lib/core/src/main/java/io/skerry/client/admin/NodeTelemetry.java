package io.skerry.client.admin;

import static io.skerry.proto.annotation.JsonFormat.TEXT;

import io.skerry.proto.annotation.JsonAs;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The counters and disks in a server's last heartbeat. Counters are totals since its process
/// started: a rate is the difference between two reports of the same instance, divided by the
/// difference in uptime.
///
/// @param instance changes whenever the server restarts
/// @param uptime when the counters were read, by the server's monotonic clock
/// @param readBytes encrypted bytes that a storage node has sent to readers, including other nodes
/// @param writtenBytes encrypted bytes that a storage node has received from writers
/// @param reads a storage node's chunk reads
/// @param writes a storage node's chunk writes
/// @param requests a metadata server's file system requests
/// @param disks a storage node's disks; at most 128
public record NodeTelemetry(
    @JsonAs(TEXT) long instance,
    Duration uptime,
    long readBytes,
    long writtenBytes,
    Calls reads,
    Calls writes,
    Calls requests,
    List<Disk> disks) {
  public NodeTelemetry {
    disks = List.copyOf(disks);
  }

  /// A number of completed calls and the sum of their durations, as measured by the server.
  public record Calls(long count, double seconds) {}

  /// One data directory. The sizes of a failed disk are 0.
  ///
  /// @param freeBytes space available for writes, excluding the reserve
  /// @param storedBytes space that chunks occupy; the remainder is the reserve and other files
  /// @param draining whether it was removed from the configuration and is being emptied
  /// @param failure why the disk is out of service; empty if it is online
  public record Disk(
      String path,
      long capacityBytes,
      long freeBytes,
      long storedBytes,
      boolean draining,
      Optional<String> failure) {}
}
