package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.fsck.CopyFindings;
import io.skerry.metadata.fsck.FsckFinding;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.CheckFinding;
import io.skerry.proto.rpc.CheckReply;
import io.skerry.store.StoreRegistry;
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
  private final Deque<PackProbe> remainingProbes = new ArrayDeque<>();
  private long rows;

  private FsckSource() {}

  /// Starts a consistency check of all metadata.
  static FsckSource forMetadata(LocalGroups groups) {
    List<GroupReplica> all = new ArrayList<>(groups.data());
    all.addFirst(groups.root());
    int root = groups.root().group();
    return begin(
        all,
        (replica, view) -> replica.group() == root ? FsckScan.ofRoot(view) : new FsckScan(view));
  }

  /// Starts an availability check of file data.
  ///
  /// @param excludedNodes storage nodes to treat as down
  static FsckSource forData(
      RequestResolver resolver, StoreRegistry stores, Set<Integer> excludedNodes) {
    RootGroupSnapshot snapshot = resolver.snapshot();
    CopyFindings copies =
        new CopyFindings(id -> snapshot.store(id).map(ExternalStore::name).orElse("#" + id));
    List<PackProbe> probes = new ArrayList<>();
    FsckSource source =
        begin(
            resolver.groups().data(),
            (replica, view) -> {
              probes.add(new PackProbe(replica, view, excludedNodes, stores, copies));
              return new FsckScan(view, excludedNodes, copies);
            });
    source.remainingProbes.addAll(probes);
    return source;
  }

  private static FsckSource begin(
      List<GroupReplica> replicas, BiFunction<GroupReplica, View, FsckScan> scanFactory) {
    FsckSource source = new FsckSource();
    boolean success = false;
    try {
      for (GroupReplica replica : replicas) {
        View view = ServerCursors.openView(replica);
        source.views.add(view);
        source.remainingScans.add(scanFactory.apply(replica, view));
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
    while (!remainingProbes.isEmpty()) {
      if (System.nanoTime() - startNanos > MAX_PAGE_NANOS) {
        return reply.build();
      } else if (remainingProbes.getFirst().step()) {
        remainingProbes.removeFirst();
      }
    }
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
