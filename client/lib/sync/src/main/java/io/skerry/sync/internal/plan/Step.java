package io.skerry.sync.internal.plan;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;

/// One action at one path.
///
/// @param target the side that is modified; in a conflict, the side that loses the name
public record Step(Kind kind, Side target, Item item) {
  /// The kinds of steps.
  public enum Kind {
    /// Removes the subtree from the base.
    FORGET,
    /// Stores the current entries as the base.
    AGREE,
    MAKE_DIRECTORY,
    /// Copies a file or link.
    COPY,
    ATTRIBUTES,
    /// Keeps the target's version as a conflict copy.
    CONFLICT,
    /// Merges two files if possible; otherwise like CONFLICT.
    MERGE,
    DELETE
  }

  public String path() {
    return item.path();
  }

  /// Returns the entry that is propagated.
  public Entry source() {
    return item.on(target.other());
  }

  /// Returns the entry that is modified.
  public Entry expected() {
    return item.on(target);
  }

  /// Returns the attributes to give the target: the source's changes, on top of the target's own.
  public Attributes attributes() {
    return source().attributes().hasOwner()
        ? withOwner()
        : withSourceChanges(expected().attributes());
  }

  private Attributes withOwner() {
    Entry before = item.base().on(target.other());
    Entry agreed = item.base().on(target);
    Attributes own = expected().attributes();
    Attributes after = source().attributes();
    if (expected().type() != source().type()) {
      return after;
    }
    if (before.type() != source().type() || !before.attributes().equals(agreed.attributes())) {
      return kind == Kind.ATTRIBUTES ? AttributeMerge.intersection(own, after) : after;
    }
    Attributes merged = AttributeMerge.merge(before.attributes(), own, after);
    if (kind == Kind.ATTRIBUTES) {
      return merged;
    }
    if (before.id() != source().id() || agreed.id() != expected().id()) {
      // What was granted on one file does not apply to the content of another.
      merged = own.differsInOwner(after) ? after : AttributeMerge.intersection(after, merged);
    } else if (item.changed(target)) {
      // The same holds in a conflict: a third site may have copied another file into this inode.
      merged = AttributeMerge.intersection(after, merged);
    }
    return AttributeMerge.forContent(merged, after).withMtime(after.mtime());
  }

  /// Returns the attributes that the target would get if it had no changes of its own.
  public Attributes agreedAttributes() {
    return source().attributes().hasOwner()
        ? source().attributes()
        : withSourceChanges(item.base().on(target).attributes());
  }

  private Attributes withSourceChanges(Attributes attributes) {
    Entry before = item.base().on(target.other());
    Attributes after = source().attributes();
    boolean replaces = expected().type() == source().type();
    if (before.type() != source().type()) {
      return replaces
          ? after.withMode(Modes.common(expected().attributes().mode(), source()))
          : after;
    }
    // An entry that the target has deleted returns with the restrictions that it had there.
    Attributes own = replaces ? attributes : item.base().on(target).attributes();
    Attributes merged =
        own.withChanges(before.attributes(), after)
            .withMode(Modes.changed(own.mode(), before.attributes().mode(), source()));
    return kind == Kind.ATTRIBUTES ? merged : merged.withMtime(after.mtime());
  }
}
