package io.skerry.sync.namespace;

import io.skerry.proto.types.FileType;
import io.skerry.sync.Backlog;
import io.skerry.sync.EntryType;
import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncListener.Action;
import io.skerry.sync.SyncReport;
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
  private Backlog total = new Backlog(0, 0);
  private long directories;
  private long finishedBytes;
  private long sentBytes;

  RoundTracker(SyncListener listener) {
    this.listener = listener;
  }

  synchronized void expect(Backlog backlog) {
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
    EntryType shown =
        switch (type) {
          case DIRECTORY -> EntryType.DIRECTORY;
          case SYMBOLIC_LINK -> EntryType.LINK;
          default -> EntryType.FILE;
        };
    listener.changed(new SyncListener.Change(Side.REMOTE, action, shown, path, from));
    advance(0, 0);
  }

  synchronized void problem(String path, String message, long bytes) {
    if (problems.size() < MAX_PROBLEMS) {
      problems.putIfAbsent(path, new Problem(path, Problem.Kind.ERROR, message, bytes));
    }
  }

  void omitted(String path, String reason) {
    listener.omitted(path, reason);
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
