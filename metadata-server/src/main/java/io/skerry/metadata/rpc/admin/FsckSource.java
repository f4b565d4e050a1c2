package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.fsck.FsckFinding;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import io.skerry.proto.rpc.CheckFinding;
import io.skerry.proto.rpc.CheckReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/// Runs fsck on one metadata group after another, using views taken at the start. The scan advances
/// only when the client requests a page.
final class FsckSource implements ServerCursors.Source<CheckReply> {
  private static final int ROWS = 1_000;
  private static final int MAX_FINDINGS = 1_000;

  /// Time budget per page, well below the client's request timeout.
  private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  private final List<View> views = new ArrayList<>();
  private final Deque<FsckScan> left = new ArrayDeque<>();
  private long rows;

  private FsckSource() {}

  /// Starts a consistency check of all metadata.
  static FsckSource whole(LocalGroups groups) {
    List<GroupReplica> all = new ArrayList<>(groups.data());
    all.addFirst(groups.root());
    int root = groups.root().group();
    return begin(all, (group, view) -> group == root ? FsckScan.ofRoot(view) : new FsckScan(view));
  }

  /// Starts an availability check of file data.
  ///
  /// @param excludedNodes storage nodes to treat as down
  static FsckSource contents(LocalGroups groups, Set<Integer> without) {
    return begin(groups.data(), (_, view) -> new FsckScan(view, without));
  }

  private static FsckSource begin(
      List<GroupReplica> replicas, BiFunction<Integer, View, FsckScan> kind) {
    FsckSource source = new FsckSource();
    boolean begun = false;
    try {
      for (GroupReplica replica : replicas) {
        View view = ServerCursors.view(replica);
        source.views.add(view);
        source.left.add(kind.apply(replica.group(), view));
      }
      begun = true;
      return source;
    } finally {
      if (!begun) {
        source.close();
      }
    }
  }

  @Override
  public CheckReply next() {
    FsckScan now = left.getFirst();
    CheckReply.Builder reply = CheckReply.newBuilder();
    long began = System.nanoTime();
    do {
      for (FsckFinding finding : now.step(ROWS)) {
        reply.addFindings(
            CheckFinding.newBuilder().setSubject(finding.subject()).setWhat(finding.what()));
      }
    } while (!now.ended()
        && reply.getFindingsCount() < MAX_FINDINGS
        && System.nanoTime() - began < MAX_NANOS);
    reply.setRows(rows + now.rows());
    if (now.ended()) {
      rows += now.rows();
      left.removeFirst();
    }
    return reply.setLast(ended()).build();
  }

  @Override
  public boolean ended() {
    return left.isEmpty();
  }

  @Override
  public void close() {
    views.forEach(View::close);
    views.clear();
  }
}
