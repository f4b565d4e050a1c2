package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.query.LocateEntries;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.RangeLocation;
import io.skerry.proto.rpc.RangeLocations;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Builds one listing page that includes data locations: the storage nodes that opening each file
/// would return.
final class LocatedPage {
  /// The same limit as for one open.
  private static final int MAX_EXTENTS = OpenForRead.MAX_EXTENTS;

  private final View view;
  private final RootGroupSnapshot root;
  private final Map<Integer, PlacementGroup> groups = new HashMap<>();

  LocatedPage(View view, RootGroupSnapshot root) {
    this.view = view;
    this.root = root;
  }

  ListReply build(ListDirectory query) throws RejectedException {
    LocateEntries.Located located = new LocateEntries(query, MAX_EXTENTS).execute(view);
    ListReply.Builder reply =
        Replies.page(
            located.page(), new Viewer(view, query.caller(), root), view.index(), query.namesOnly())
            .toBuilder();
    for (int i = 0; i < located.layouts().size(); i++) {
      located
          .layouts()
          .get(i)
          .map(this::content)
          .ifPresent(reply.getEntriesBuilder(i)::setLocations);
    }
    return reply.addAllNodes(CapabilityIssuer.nodes(groups.values(), root)).build();
  }

  private RangeLocations content(List<LocateEntries.Run> runs) {
    RangeLocations.Builder content = RangeLocations.newBuilder();
    for (LocateEntries.Run run : runs) {
      content.addRanges(
          RangeLocation.newBuilder()
              .setLength(run.length())
              .setHole(run.chunk().isEmpty())
              .addAllNodes(run.chunk().map(this::nodes).orElse(List.of())));
    }
    return content.build();
  }

  private List<Integer> nodes(Chunk chunk) {
    if (!chunk.hasReplicas()) {
      return List.of();
    }
    PlacementGroup group =
        groups.computeIfAbsent(chunk.pg(), pg -> view.get(PlacementGroup.key(pg)).orElseThrow());
    return Replies.readNodes(chunk, group, root);
  }
}
