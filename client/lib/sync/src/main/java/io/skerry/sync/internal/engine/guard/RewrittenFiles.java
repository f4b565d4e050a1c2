package io.skerry.sync.internal.engine.guard;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import io.skerry.sync.internal.state.Database;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.util.List;

/// Protects a user's return to earlier content when a failover has cost this device its base.
///
/// A union finds such a file equal to the version that the failover has brought back. Other devices
/// recognize that version by its time, and would repeat their lost changes on it. The file in the
/// cluster therefore gets the later time of the local one, which makes it an edit for them.
public final class RewrittenFiles {

  private static final String GROUP = "union";
  private static final String AFTER_RELOCATION = "after-relocation";

  private final PairContext pair;
  private final PassTracker tracker;
  private final boolean expected;

  public RewrittenFiles(PairContext pair, PassTracker tracker) throws IOException {
    this.pair = pair;
    this.tracker = tracker;
    expected = isExpected(pair.state());
  }

  /// Returns whether the union that followed the last relocation is unfinished.
  public static boolean isExpected(SyncState state) throws IOException {
    return state.properties(GROUP).containsKey(AFTER_RELOCATION);
  }

  /// Records that the base was discarded, although both sides had agreed on the times of files.
  public static void expect(SyncState state) throws IOException {
    state.setProperty(GROUP, AFTER_RELOCATION, "");
  }

  /// Sets the times and returns the resulting tree, in which a failure makes a path UNKNOWN.
  public ItemTree mark(ItemTree hashed, Database.Work beforeChanges) throws IOException {
    if (!expected
        || !pair.options().direction().modifies(Side.REMOTE)
        || hashed.all().stream().noneMatch(RewrittenFiles::isRewritten)) {
      return hashed;
    }
    beforeChanges.run();
    return new ItemTree(
        pair.parallel()
            .map(
                List.copyOf(hashed.all()),
                PairContext.NETWORK_THREADS,
                item -> isRewritten(item) ? item.with(Side.REMOTE, mark(item)) : item));
  }

  private static boolean isRewritten(Item item) {
    Entry local = item.on(Side.LOCAL);
    Entry remote = item.on(Side.REMOTE);
    return !item.hasBase()
        && local.isFile()
        && local.sameContent(remote)
        && local.attributes().mtime() > remote.attributes().mtime();
  }

  private Entry mark(Item item) throws IOException {
    Entry remote = item.on(Side.REMOTE);
    long mtime = item.on(Side.LOCAL).attributes().mtime();
    try {
      var change = new Operation.SetAttributes(remote.attributes().withMtime(mtime));
      Entry result = pair.apply(Side.REMOTE, item.path(), remote, change).entry();
      pair.advancePositions();
      return result.withAccess("", remote.foreign()).withDigest(remote.digest());
    } catch (IOException e) {
      return tracker.unreadable(item.path(), e);
    }
  }

  /// Ends the protection once every path has a base again.
  public void finish() throws IOException {
    if (expected && tracker.problemPaths().isEmpty()) {
      pair.state().removeProperty(GROUP, AFTER_RELOCATION);
    }
  }
}
