package io.skerry.sync.internal.engine.guard;

import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import java.util.List;
import java.util.Set;

/// Keeps the files of open databases out of one round, in both directions: an upload could be torn,
/// and a download would corrupt the database. They are not hashed either.
///
/// It must be created after the scan. A database that is opened later has other stamps once it is
/// written, which fails its steps.
public final class DatabaseGuard {

  private static final String WAITING =
      "belongs to a database or disk image that is open for writing, and waits until it is closed";

  private final ItemTree scanned;
  private final Set<String> open;

  public DatabaseGuard(PairContext pair, ItemTree scanned) {
    this.scanned = scanned;
    open =
        pair.local()
            .inOpenDatabases(
                scanned.all().stream().filter(DatabaseGuard::isFile).map(Item::path).toList());
  }

  private static boolean isFile(Item item) {
    return item.current().anyIs(Entry.Type.FILE)
        && !item.current().anyIs(Entry.Type.IGNORED)
        && !item.on(Side.LOCAL).isDirectory();
  }

  /// Returns the scanned tree, in which the planner leaves the content of these files alone.
  public ItemTree withhold() {
    return open.isEmpty()
        ? scanned
        : new ItemTree(
            scanned.all().stream()
                .map(it -> open.contains(it.path()) ? it.with(Side.LOCAL, substitute(it)) : it)
                .toList());
  }

  /// A `chmod` does not wait, because it may make the file private.
  private static Entry substitute(Item item) {
    Entry agreed = item.base().local();
    Entry local = item.on(Side.LOCAL);
    int mode = local.attributes().mode();
    return agreed.isFile()
            && local.isFile()
            && local.id() == agreed.id()
            && mode != agreed.attributes().mode()
            && item.on(Side.REMOTE).matches(item.base().remote())
        ? agreed.withAttributes(agreed.attributes().withMode(mode))
        : Entry.unknown(WAITING);
  }

  /// Returns the problems that replace those of the planner.
  public List<Problem> problems() {
    return open.stream()
        .flatMap(path -> scanned.find(path).stream())
        .map(item -> item.problem(Problem.Kind.BUSY, WAITING))
        .toList();
  }
}
