package io.skerry.sync.internal.engine.scan;

import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.SyncListener;
import io.skerry.sync.Verification;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.ContentHasher;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Compares both sides by content, without the base or any hints.
public final class Verifier {
  private Verifier() {}

  /// @param pair must have an empty state
  public static Verification verify(PairContext pair, SyncListener listener) throws IOException {
    PassTracker tracker = new PassTracker(pair, listener);
    Scanner.Extent all = Scanner.Extent.unlimited(side -> Set.of(""));
    ItemTree scanned =
        Scanner.scanBoth(pair, Selection.read(pair), tracker, all, Scanner.Observer.NONE).tree();
    List<Problem> differences = new ArrayList<>();
    Set<String> reported = new HashSet<>();
    long files = 0;
    long bytes = 0;
    for (Item item : new ContentHasher(pair, tracker).withDigests(scanned).all()) {
      Optional<String> difference = difference(item.on(Side.LOCAL), item.on(Side.REMOTE));
      if (difference.isPresent() && !TreePath.isWithinAny(item.path(), reported)) {
        reported.add(item.path());
        if (!IgnoredRemnants.holdsOnlyRemnants(pair.options(), scanned, item)) {
          differences.add(item.problem(Problem.Kind.ERROR, difference.get()));
        }
      }
      if (item.current().anyIs(Entry.Type.FILE)) {
        files++;
        bytes += Math.max(item.on(Side.LOCAL).size(), item.on(Side.REMOTE).size());
      }
    }
    return new Verification(files, bytes, differences);
  }

  private static Optional<String> difference(Entry local, Entry remote) {
    if (local.type() == Entry.Type.UNKNOWN || remote.type() == Entry.Type.UNKNOWN) {
      return Optional.of((local.type() == Entry.Type.UNKNOWN ? local : remote).detail());
    }
    if (local.isPresent() != remote.isPresent()) {
      return Optional.of(local.isPresent() ? "exists only locally" : "exists only remotely");
    }
    if (!local.isPresent() || local.sameContent(remote)) {
      return Optional.empty();
    }
    return Optional.of(local.type() == remote.type() ? "content differs" : "type differs");
  }
}
