package io.skerry.sync.internal.engine.failover;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.EntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.guard.CopiedRoot;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.RollbackGuard;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.state.AgreedContent;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Rebuilds the base of a folder that is older than its state, from the versions that the base has
/// or once had. An entry that is one of them follows the remote changes since; any other entry has
/// no base, as in a union.
///
/// A file's version is a guess by size and time. [CopiedRoot] drops it unless the content is equal,
/// so a wrong guess changes nothing on the remote side.
public final class OlderCopy {
  private final Map<String, Entries> base = new LinkedHashMap<>();

  private OlderCopy() {}

  /// Returns an empty base, for a folder that has nothing to do with the state.
  public static OlderCopy unrelated() {
    return new OlderCopy();
  }

  /// Compares the folder with a state that is about to be discarded.
  public static OlderCopy recognize(PairContext pair) throws IOException {
    OlderCopy copy = new OlderCopy();
    if (!new RollbackGuard(Side.REMOTE, pair.remote(), pair.state()).isRolledBack()) {
      copy.visit(pair, pair.state().formerBases(), "");
    }
    return copy;
  }

  private void visit(PairContext pair, Map<String, List<Entries>> former, String directory)
      throws IOException {
    Map<String, Entry> found;
    try {
      found = pair.local().list(directory);
    } catch (EntryException e) {
      return; // The pass reports it.
    }
    Map<String, Entries> current = pair.state().children(directory);
    for (Map.Entry<String, Entry> child : found.entrySet()) {
      String path = TreePath.child(directory, child.getKey());
      List<Entries> versions = new ArrayList<>(List.of(current.getOrDefault(path, Entries.ABSENT)));
      versions.addAll(former.getOrDefault(path, List.of()));
      Optional<Entries> version = choose(versions, child.getValue());
      if (version.isPresent()) {
        base.put(path, version.get());
        if (child.getValue().isDirectory()) {
          visit(pair, former, path);
        }
      }
    }
  }

  private static Optional<Entries> choose(List<Entries> versions, Entry found) {
    double mtime = (double) found.attributes().mtime();
    return versions.stream()
        .filter(it -> it.remote().isPresent() && !it.remote().isUnbound())
        .filter(it -> it.local().type() == found.type())
        .filter(it ->
            found.isFile() ? it.local().size() == found.size() : it.local().sameContent(found))
        .min(
            Comparator.comparingDouble(it ->
                found.isFile() ? Math.abs((double) it.local().attributes().mtime() - mtime) : 0));
  }

  /// Stores the result in a state that has no base.
  public void store(SyncState state) throws IOException {
    for (Map.Entry<String, Entries> known : base.entrySet()) {
      state.correct(known.getKey(), CopiedRoot.guessed(known.getValue()), AgreedContent.NONE);
    }
  }

  public boolean isEmpty() {
    return base.isEmpty();
  }
}
