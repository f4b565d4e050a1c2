package io.skerry.sync.mirror.replication;

import io.skerry.proto.types.FileType;
import io.skerry.sync.endpoint.Entry;
import io.skerry.sync.engine.SyncListener;
import io.skerry.sync.engine.SyncListener.Action;
import io.skerry.sync.engine.SyncPair;
import io.skerry.sync.engine.SyncReport;
import io.skerry.sync.plan.Problem;
import io.skerry.sync.plan.Side;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Collects the results of a replication round and informs the listener. Thread-safe.
final class RoundTracker {
  private static final int MAX_PROBLEMS = 10_000;

  private final SyncListener listener;
  private final Map<String, Problem> problems = new TreeMap<>();
  private final Map<Action, Long> changes = new EnumMap<>(Action.class);
  private SyncPair.Backlog total = new SyncPair.Backlog(0, 0);
  private long directories;
  private long finishedBytes;
  private long sentBytes;

  RoundTracker(SyncListener listener) {
    this.listener = listener;
  }

  synchronized void expect(SyncPair.Backlog backlog) {
    total = backlog;
    advance(0, 0);
  }

  synchronized void advance(long moreFinishedBytes, long moreSentBytes) {
    finishedBytes += moreFinishedBytes;
    sentBytes += moreSentBytes;
    listener.progress(written() + count(Action.MOVE), total.files(), finishedBytes, total.bytes());
  }

  synchronized void changed(Action action, FileType type, String path, String from) {
    changes.merge(action, 1L, Long::sum);
    if (type == FileType.DIRECTORY && (action == Action.CREATE || action == Action.UPDATE)) {
      directories++;
    }
    Entry.Type shown =
        switch (type) {
          case DIRECTORY -> Entry.Type.DIRECTORY;
          case SYMBOLIC_LINK -> Entry.Type.LINK;
          default -> Entry.Type.FILE;
        };
    listener.changed(new SyncListener.Change(Side.REMOTE, action, shown, path, from));
    advance(0, 0);
  }

  synchronized void problem(String path, String message, long bytes) {
    if (problems.size() < MAX_PROBLEMS) {
      problems.putIfAbsent(path, new Problem(path, Problem.Kind.ERROR, message, bytes));
    }
  }

  synchronized boolean hasProblems() {
    return !problems.isEmpty();
  }

  synchronized SyncReport report() {
    return new SyncReport(
        new SyncReport.Totals(
            written() - directories,
            sentBytes,
            directories,
            count(Action.MOVE),
            count(Action.DELETE),
            count(Action.ATTRIBUTES)),
        new SyncReport.Totals(0, 0, 0, 0, 0, 0),
        0,
        0,
        0,
        List.copyOf(problems.values()));
  }

  private long written() {
    return count(Action.CREATE) + count(Action.UPDATE);
  }

  private long count(Action action) {
    return changes.getOrDefault(action, 0L);
  }
}
