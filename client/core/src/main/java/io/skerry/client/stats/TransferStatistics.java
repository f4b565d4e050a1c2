package io.skerry.client.stats;

import java.util.List;

/// File contents that this client moved since it connected.
///
/// @param nodes per storage node, sorted by name
/// @param hedgedReads reads for which a second node was asked because the first was slow
public record TransferStatistics(List<NodeTransfer> nodes, long hedgedReads) {
  public TransferStatistics {
    nodes = List.copyOf(nodes);
  }

  /// One storage node's share, in sealed bytes that arrived or were confirmed.
  public record NodeTransfer(String name, String site, long bytesRead, long bytesWritten) {}
}
