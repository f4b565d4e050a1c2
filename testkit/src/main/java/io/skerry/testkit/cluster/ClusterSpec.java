package io.skerry.testkit.cluster;

import io.skerry.localcluster.LocalPlan;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The topology and settings of a test cluster.
///
/// @param sites number of sites; nodes are assigned round-robin to sites a, b, ...
/// @param heap maximum heap of each separate process, in -Xmx syntax
/// @param settings configuration overrides for the metadata servers
/// @param capacityBytes capacity of each storage node, or 0 for the whole disk
/// @param processes regular expression for the names of the nodes that run as separate processes;
///   all others run in the test JVM
public record ClusterSpec(
    int metadata,
    int storage,
    int sites,
    String heap,
    SortedMap<String, String> settings,
    long capacityBytes,
    String processes) {
  public ClusterSpec {
    if (metadata < 1 || storage < 0 || sites < 1) {
      throw new IllegalArgumentException(
          "invalid cluster size: metadata " + metadata + ", storage " + storage);
    }
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }

  /// Describes an in-process cluster with default settings.
  public ClusterSpec(int metadata, int storage, int sites, String heap) {
    this(metadata, storage, sites, heap, new TreeMap<>(), 0, "");
  }

  /// Three metadata servers, three storage nodes, one site.
  public static ClusterSpec standard() {
    return new ClusterSpec(3, 3, 1, "256m");
  }

  public ClusterSpec withStorage(int count) {
    return new ClusterSpec(metadata, count, sites, heap, settings, capacityBytes, processes);
  }

  public ClusterSpec withSites(int count) {
    return new ClusterSpec(metadata, storage, count, heap, settings, capacityBytes, processes);
  }

  /// Returns a copy that overrides one setting of the metadata servers.
  public ClusterSpec withSetting(String key, String value) {
    SortedMap<String, String> updated = new TreeMap<>(settings);
    updated.put(key, value);
    return new ClusterSpec(metadata, storage, sites, heap, updated, capacityBytes, processes);
  }

  /// Returns a copy that limits each storage node's capacity, so that nodes on a shared disk can be
  /// filled.
  public ClusterSpec withCapacity(long bytes) {
    return new ClusterSpec(metadata, storage, sites, heap, settings, bytes, processes);
  }

  /// Runs every node as a separate process. Only for tests tagged `e2e`.
  public ClusterSpec withProcesses() {
    return withProcesses(".*");
  }

  /// Runs the nodes whose names match as separate processes: those that the test signals, or whose
  /// crash recovery, log, environment or exit code it checks. Only for tests tagged `e2e`.
  public ClusterSpec withProcesses(String names) {
    return new ClusterSpec(metadata, storage, sites, heap, settings, capacityBytes, names);
  }

  String siteOf(int index) {
    return LocalPlan.site(index % sites);
  }
}
