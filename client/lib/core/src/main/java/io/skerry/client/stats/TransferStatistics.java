package io.skerry.client.stats;

import java.util.List;

/// The file data transferred since the client was created.
///
/// @param nodes totals per storage node, sorted by name
/// @param hedgedReads number of reads also sent to a second node because the first was slow
public record TransferStatistics(List<NodeTransfer> nodes, long hedgedReads) {
  public TransferStatistics {
    nodes = List.copyOf(nodes);
  }

  /// The ciphertext bytes received from, and acknowledged by, one storage node.
  public record NodeTransfer(String name, String site, long bytesRead, long bytesWritten) {}
}
