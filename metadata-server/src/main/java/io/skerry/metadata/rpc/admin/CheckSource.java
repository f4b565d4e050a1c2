package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.fsck.Examination;
import io.skerry.metadata.fsck.Finding;
import io.skerry.metadata.group.Groups;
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

/// Examines groups one after the other, each as of the beginning. Does no more than its reader asks
/// for.
final class CheckSource implements Readings.Source<CheckReply> {
  private static final int ROWS = 1_000;
  private static final int FINDINGS_MAX = 1_000;

  /// Of one part: much less than a caller waits.
  private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(300);

  private final List<View> views = new ArrayList<>();
  private final Deque<Examination> left = new ArrayDeque<>();
  private long rows;

  private CheckSource() {}

  /// Of all metadata.
  static CheckSource whole(Groups groups) {
    List<GroupReplica> all = new ArrayList<>(groups.data());
    all.addFirst(groups.root());
    int root = groups.root().group();
    return begin(
        all, (group, view) -> group == root ? Examination.ofRoot(view) : new Examination(view));
  }

  /// Of the contents of files.
  ///
  /// @param without storage nodes that count as down
  static CheckSource contents(Groups groups, Set<Integer> without) {
    return begin(groups.data(), (_, view) -> new Examination(view, without));
  }

  private static CheckSource begin(
      List<GroupReplica> replicas, BiFunction<Integer, View, Examination> kind) {
    CheckSource source = new CheckSource();
    boolean begun = false;
    try {
      for (GroupReplica replica : replicas) {
        View view = Readings.view(replica);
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
    Examination now = left.getFirst();
    CheckReply.Builder reply = CheckReply.newBuilder();
    long began = System.nanoTime();
    do {
      for (Finding finding : now.step(ROWS)) {
        reply.addFindings(
            CheckFinding.newBuilder().setSubject(finding.subject()).setWhat(finding.what()));
      }
    } while (!now.ended()
        && reply.getFindingsCount() < FINDINGS_MAX
        && System.nanoTime() - began < NANOS_MAX);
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
