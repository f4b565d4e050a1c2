package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.fsck.FsckFinding;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.View;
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
  private static final int ROWS_PER_STEP = 1_000;
  private static final int MAX_FINDINGS = 1_000;

  /// Time budget per page, well below the client's request timeout.
  private static final long MAX_PAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  private final List<View> views = new ArrayList<>();
  private final Deque<FsckScan> remainingScans = new ArrayDeque<>();
  private long rows;

  private FsckSource() {}

  /// Starts a consistency check of all metadata.
  static FsckSource forMetadata(LocalGroups groups) {
    List<GroupReplica> all = new ArrayList<>(groups.data());
    all.addFirst(groups.root());
    int root = groups.root().group();
    return begin(all, (group, view) -> group == root ? FsckScan.ofRoot(view) : new FsckScan(view));
  }

  /// Starts an availability check of file data.
  ///
  /// @param excludedNodes storage nodes to treat as down
  static FsckSource forData(LocalGroups groups, Set<Integer> excludedNodes) {
    return begin(groups.data(), (_, view) -> new FsckScan(view, excludedNodes));
  }

  private static FsckSource begin(
      List<GroupReplica> replicas, BiFunction<Integer, View, FsckScan> scanFactory) {
    FsckSource source = new FsckSource();
    boolean success = false;
    try {
      for (GroupReplica replica : replicas) {
        View view = ServerCursors.openView(replica);
        source.views.add(view);
        source.remainingScans.add(scanFactory.apply(replica.group(), view));
      }
      success = true;
      return source;
    } finally {
      if (!success) {
        source.close();
      }
    }
  }

  @Override
  public CheckReply next() {
    FsckScan scan = remainingScans.getFirst();
    CheckReply.Builder reply = CheckReply.newBuilder();
    long startNanos = System.nanoTime();
    do {
      for (FsckFinding finding : scan.step(ROWS_PER_STEP)) {
        reply.addFindings(
            CheckFinding.newBuilder()
                .setSubject(finding.subject())
                .setDescription(finding.description()));
      }
    } while (!scan.isFinished()
        && reply.getFindingsCount() < MAX_FINDINGS
        && System.nanoTime() - startNanos < MAX_PAGE_NANOS);
    reply.setRows(rows + scan.rows());
    if (scan.isFinished()) {
      rows += scan.rows();
      remainingScans.removeFirst();
    }
    return reply.setLast(isFinished()).build();
  }

  @Override
  public boolean isFinished() {
    return remainingScans.isEmpty();
  }

  @Override
  public void close() {
    views.forEach(View::close);
    views.clear();
  }
}
