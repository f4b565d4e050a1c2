package io.skerry.client.internal.namespace;

import io.skerry.client.ContentLocation;
import io.skerry.client.ContentLocation.Holder;
import io.skerry.proto.rpc.ContentRun;
import io.skerry.proto.rpc.Entry;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.NodeAddress;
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
    Map<Integer, Holder> holders = new HashMap<>();
    for (NodeAddress node : reply.getNodesList()) {
      if (!node.getAddress().isEmpty()) {
        holders.put(node.getNode(), new Holder(node.getName(), node.getAddress(), node.getSite()));
      }
    }
    Map<String, List<ContentLocation>> located = new HashMap<>();
    for (Entry entry : reply.getEntriesList()) {
      if (entry.hasContent()) {
        located.put(entry.getName(), locations(entry.getContent().getRunsList(), holders));
      }
    }
    return located;
  }

  private static List<ContentLocation> locations(
      List<ContentRun> runs, Map<Integer, Holder> holders) {
    List<ContentLocation> locations = new ArrayList<>(runs.size());
    long position = 0;
    for (ContentRun run : runs) {
      List<Holder> nodes =
          run.getNodesList().stream().map(holders::get).filter(Objects::nonNull).toList();
      locations.add(new ContentLocation(position, run.getLength(), nodes, run.getHole()));
      position += run.getLength();
    }
    return List.copyOf(locations);
  }
}
