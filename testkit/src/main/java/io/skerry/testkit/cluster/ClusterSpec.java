package io.skerry.testkit.cluster;

import io.skerry.localcluster.LocalPlan;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a test cluster consists of.
///
/// @param sites nodes are spread over sites a, b, ... in turn
/// @param heap maximum heap of every separate process, as -Xmx takes it
/// @param settings what the metadata servers' configuration says other than by default
/// @param capacityBytes what each storage node may use of the disk; 0: all of it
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
      throw new IllegalArgumentException("metadata " + metadata + ", storage " + storage);
    }
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }

  /// A cluster whose servers have the settings that `init` gives them.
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

  public ClusterSpec withHeap(String size) {
    return new ClusterSpec(metadata, storage, sites, size, settings, capacityBytes, processes);
  }

  /// The same with one setting of the metadata servers, which `init` writes with its default.
  public ClusterSpec withSetting(String key, String value) {
    SortedMap<String, String> more = new TreeMap<>(settings);
    more.put(key, value);
    return new ClusterSpec(metadata, storage, sites, heap, more, capacityBytes, processes);
  }

  /// The same with storage nodes that offer only so much, so that they fill although they share a
  /// disk.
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
