package io.skerry.client.internal.namespace;

import io.skerry.client.ContentLocation;
import io.skerry.client.ContentLocation.StorageNode;
import io.skerry.proto.rpc.Entry;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.NodeAddress;
import io.skerry.proto.rpc.RangeLocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Extracts storage locations from a listing response.
final class ListedLocations {
  private ListedLocations() {}

  /// Returns locations by entry name, omitting entries that have none in the response.
  static Map<String, List<ContentLocation>> of(ListReply reply) {
    Map<Integer, StorageNode> nodesById = new HashMap<>();
    for (NodeAddress node : reply.getNodesList()) {
      if (!node.getAddress().isEmpty()) {
        nodesById.put(
            node.getNode(), new StorageNode(node.getName(), node.getAddress(), node.getSite()));
      }
    }
    Map<String, List<ContentLocation>> located = new HashMap<>();
    for (Entry entry : reply.getEntriesList()) {
      if (entry.hasLocations()) {
        located.put(entry.getName(), locations(entry.getLocations().getRangesList(), nodesById));
      }
    }
    return located;
  }

  private static List<ContentLocation> locations(
      List<RangeLocation> runs, Map<Integer, StorageNode> nodesById) {
    List<ContentLocation> locations = new ArrayList<>(runs.size());
    long position = 0;
    for (RangeLocation run : runs) {
      List<StorageNode> nodes =
          run.getNodesList().stream().map(nodesById::get).filter(Objects::nonNull).toList();
      locations.add(new ContentLocation(position, run.getLength(), nodes, run.getHole()));
      position += run.getLength();
    }
    return List.copyOf(locations);
  }
}
