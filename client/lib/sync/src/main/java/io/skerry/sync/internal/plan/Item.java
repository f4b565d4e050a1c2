package io.skerry.sync.internal.plan;

import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;

/// One path in the three trees.
///
/// @param base what each side held when they last agreed; the type and digest are equal
/// @param current what each side holds now
public record Item(String path, Entries base, Entries current) {
  /// Returns the current entry of one side.
  public Entry on(Side side) {
    return current.on(side);
  }

  /// Returns a copy with another current entry on one side.
  public Item with(Side side, Entry entry) {
    return new Item(path, base, current.with(side, entry));
  }

  /// Returns whether both sides have agreed on an entry at this path.
  public boolean hasBase() {
    return !base.local().isAbsent();
  }

  /// Returns whether the type or content on a side may differ from the base.
  public boolean changed(Side side) {
    return !on(side).sameContent(base.on(side)) || isUnrelatedToBase(side);
  }

  /// Returns whether the entry on a side [is unrelated to][Entry#isUnrelatedTo] that of the base.
  public boolean isUnrelatedToBase(Side side) {
    return on(side).isUnrelatedTo(base.on(side));
  }

  /// Returns whether the sides hold entries that must stay apart even if their content is equal,
  /// because combining them would hand one user's data to another.
  boolean holdsUnrelatedEntries() {
    boolean unrelated = isUnrelatedToBase(Side.LOCAL) || isUnrelatedToBase(Side.REMOTE);
    return (unrelated && current.local().isDirectory())
        || ((unrelated || base.local().type() != current.local().type())
            && current.local().attributes().differsInOwner(current.remote().attributes()));
  }

  /// Returns whether a directory needs a round for each side before its permissions agree.
  boolean hasContestedAccess() {
    Attributes local = current.local().attributes();
    Attributes remote = current.remote().attributes();
    boolean onlyLocalChanged =
        remote.equals(base.remote().attributes()) && !local.equals(base.local().attributes());
    return current.local().isDirectory()
        && current.remote().isDirectory()
        && !onlyLocalChanged
        && new Step(Step.Kind.ATTRIBUTES, Side.LOCAL, this).attributes().differsInAccess(remote);
  }

  /// Returns a problem at this path.
  public Problem problem(Problem.Kind kind, String message) {
    return new Problem(
        path, kind, message, Math.max(current.local().size(), current.remote().size()));
  }
}
