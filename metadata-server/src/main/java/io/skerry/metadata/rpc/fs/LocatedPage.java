package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.query.LocateEntries;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.rpc.ContentRun;
import io.skerry.proto.rpc.ContentRuns;
import io.skerry.proto.rpc.ListReply;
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

  ListReply answer(ListDirectory query) throws RejectedException {
    LocateEntries.Located located = new LocateEntries(query, MAX_EXTENTS).answer(view);
    ListReply.Builder reply =
        Replies.page(located.page(), root, view.index(), query.namesOnly()).toBuilder();
    for (int i = 0; i < located.contents().size(); i++) {
      located
          .contents()
          .get(i)
          .map(this::content)
          .ifPresent(reply.getEntriesBuilder(i)::setContent);
    }
    return reply.addAllNodes(CapabilityIssuer.nodes(groups.values(), root)).build();
  }

  private ContentRuns content(List<LocateEntries.Run> runs) {
    ContentRuns.Builder content = ContentRuns.newBuilder();
    for (LocateEntries.Run run : runs) {
      content.addRuns(
          ContentRun.newBuilder()
              .setLength(run.length())
              .setHole(run.chunk().isEmpty())
              .addAllNodes(run.chunk().map(this::nodes).orElse(List.of())));
    }
    return content.build();
  }

  private List<Integer> nodes(Chunk chunk) {
    if (chunk.placeless()) {
      return List.of();
    }
    PlacementGroup group =
        groups.computeIfAbsent(chunk.pg(), pg -> view.get(PlacementGroup.key(pg)).orElseThrow());
    return Replies.readers(chunk, group, root);
  }
}
