package io.skerry.metadata.query.object;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.file.ObjectAttributes.DirectoryKind;
import io.skerry.metadata.model.file.ObjectAttributes.Versioning;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.object.KeyDirectory;
import io.skerry.metadata.rules.object.KeyHistory;
import io.skerry.metadata.rules.object.ObjectPath;
import io.skerry.metadata.rules.object.ObjectStatus;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.version.VersionedDirectories;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Name;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// The traversal behind [ListObjects]. Keys and paths are encoded as in [KeyRange].
final class ObjectScan {
  private static final int PAGE = 128;

  /// The rows examined to decide whether a directory leads to any key.
  private static final int MAX_PROBED = 1_000;

  private final StateReader state;
  private final ListObjects query;
  private final KeyRange range;
  private final HistoryPermissions permissions;
  private final List<ObjectStatus> entries = new ArrayList<>();
  private final List<String> prefixes = new ArrayList<>();
  private boolean versioned;
  private String start;
  private String next = "";
  private int budget = KeyRange.BUDGET;

  /// How the traversal continues after a step.
  private enum Step {
    CONTINUE,
    /// Start again from the top, because `start` has moved past many keys.
    SEEK,
    STOP
  }

  private record Subdirectory(String path, KeyDirectory directory) {}

  ObjectScan(StateReader state, ListObjects query) {
    this.state = HistoryView.of(state);
    this.query = query;
    this.range = query.range();
    this.permissions = new HistoryPermissions(state, query.caller());
    this.start = range.start();
  }

  KeyRange.Page<ObjectStatus> run() throws RejectedException {
    Inode bucket = ObjectPath.bucket(new PathWalk(state, query.caller()), query.bucket());
    versioned =
        VersionedDirectories.of(state, bucket.namespace(), bucket.id()) != Versioning.NEVER_ENABLED;
    Optional<KeyDirectory> top =
        Optional.of(KeyDirectory.of(state, query.caller(), bucket, versioned && query.versions()));
    String path = range.prefix().substring(0, range.prefix().lastIndexOf('/') + 1);
    for (int from = 0;
        from < path.length() && top.isPresent();
        from = path.indexOf('/', from) + 1) {
      Optional<Name> name = name(path.substring(from, path.indexOf('/', from)));
      top = name.isEmpty() ? Optional.empty() : top.get().lookUp(name.get());
    }
    for (Step step = Step.SEEK; top.isPresent() && step == Step.SEEK && !range.isPast(start); ) {
      step = visit(top.get(), path);
    }
    return new KeyRange.Page<>(entries, prefixes, next);
  }

  private static Optional<Name> name(String encoded) {
    String text = KeyRange.decode(encoded);
    return Name.validate(text).isEmpty() && KeyRange.encode(text).equals(encoded)
        ? Optional.of(new Name(text))
        : Optional.empty();
  }

  /// Lists the keys below a path. Rows are in the order of bare names, so each subdirectory waits
  /// on a stack until the names that sort before `name/` have passed.
  private Step visit(KeyDirectory directory, String path) throws RejectedException {
    String rest = start.startsWith(path) ? start.substring(path.length()) : "";
    int slash = rest.indexOf('/');
    String from = slash < 0 ? rest : rest.substring(0, slash) + (char) ('/' + 1);
    KeyDirectory.Page page = list(directory, from);
    Deque<Subdirectory> pending =
        lookBack(directory, path, slash < 0 ? rest : rest.substring(0, slash + 1));
    Optional<Inode> marker =
        directory
            .live()
            .filter(it -> !path.isEmpty() && it.object().kind() == DirectoryKind.MARKER);
    Step step =
        marker.isPresent() ? add(path, () -> addCurrent(path, marker.get())) : Step.CONTINUE;
    while (step == Step.CONTINUE) {
      step = visit(directory, path, page.entries(), pending);
      if (!page.more() || range.isPast(path + encode(page.entries().getLast()))) {
        break;
      }
      page =
          step == Step.CONTINUE ? list(directory, encode(page.entries().getLast()) + '\1') : page;
    }
    while (step == Step.CONTINUE && !pending.isEmpty()) {
      step = descend(pending.pop());
    }
    return step;
  }

  private KeyDirectory.Page list(KeyDirectory directory, String from) throws RejectedException {
    KeyDirectory.Page page =
        directory.list(KeyRange.bytes(from), Math.min(PAGE, range.limit() + 1));
    budget -= page.entries().size();
    return page;
  }

  private static String encode(KeyDirectory.Entry entry) {
    return KeyRange.encode(entry.name().value());
  }

  /// Returns the subdirectories whose names precede a bound although their keys may not, such as
  /// `a` for the bound `a.b`.
  private Deque<Subdirectory> lookBack(KeyDirectory directory, String path, String bound) {
    Deque<Subdirectory> pending = new ArrayDeque<>();
    for (int i = 1; i < Math.min(bound.length(), Name.MAX_BYTES + 1); i++) {
      String subdirectory = path + bound.substring(0, i) + '/';
      if (bound.charAt(i) <= '/') {
        name(bound.substring(0, i))
            .flatMap(directory::listedChild)
            .ifPresent(it -> pending.push(new Subdirectory(subdirectory, it)));
      }
    }
    return pending;
  }

  private Step visit(
      KeyDirectory directory,
      String path,
      List<KeyDirectory.Entry> page,
      Deque<Subdirectory> pending)
      throws RejectedException {
    Iterator<Optional<Inode>> files =
        state
            .getAll(page.stream().flatMap(it -> it.file().stream()).map(Dentry::childKey).toList())
            .iterator();
    Step step = Step.CONTINUE;
    for (int i = 0; i < page.size() && step == Step.CONTINUE; i++) {
      KeyDirectory.Entry entry = page.get(i);
      String key = path + encode(entry);
      while (step == Step.CONTINUE
          && !pending.isEmpty()
          && pending.element().path().compareTo(key) < 0) {
        step = descend(pending.pop());
      }
      if (step != Step.CONTINUE || range.isPast(key)) {
        break;
      }
      if (budget < 0 && key.compareTo(range.start()) > 0) {
        next = key.compareTo(start) > 0 ? key : start;
        return Step.STOP;
      }
      Optional<Inode> file = entry.file().isPresent() ? files.next() : Optional.empty();
      if (entry.versioned()) {
        step = add(key, () -> addVersions(key, directory.history(entry.name(), file)));
      } else if (file.isPresent()) {
        step = add(key, () -> addCurrent(key, file.get()));
      }
      directory
          .child(entry.name(), entry.live())
          .ifPresent(it -> pending.push(new Subdirectory(key + '/', it)));
    }
    return step;
  }

  private Step descend(Subdirectory subdirectory) throws RejectedException {
    String path = subdirectory.path();
    boolean ahead = path.compareTo(start) >= 0;
    if (!path.startsWith(range.prefix())
        || path.length() > ObjectTarget.MAX_KEY_BYTES
        || !(ahead || start.startsWith(path))) {
      return Step.CONTINUE;
    }
    if (!range.delimiter().equals("/")) {
      return visit(subdirectory.directory(), path);
    }
    if (ahead && isVisible(subdirectory.directory(), budget - MAX_PROBED, path.length())) {
      prefixes.add(KeyRange.decode(path));
    }
    return isFull() ? Step.STOP : Step.CONTINUE;
  }

  /// Returns whether a directory is a common prefix. An implicit or deleted one is only while it
  /// leads to a key. In doubt, it is.
  ///
  /// @param floor the budget at which to give up
  private boolean isVisible(KeyDirectory directory, int floor, int length) {
    if (directory.live().filter(it -> it.object().kind() != DirectoryKind.IMPLICIT).isPresent()
        || length > ObjectTarget.MAX_KEY_BYTES) {
      return true;
    }
    try {
      for (String from = ""; budget > floor; ) {
        KeyDirectory.Page page = directory.list(KeyRange.bytes(from), 2);
        budget -= 1 + page.entries().size();
        for (KeyDirectory.Entry entry : page.entries()) {
          from = encode(entry) + '\1';
          if (entry.versioned()
              || entry.file().isPresent()
              || directory
                  .child(entry.name(), entry.live())
                  .filter(it -> isVisible(it, floor, length + 2))
                  .isPresent()) {
            return true;
          }
        }
        if (!page.more()) {
          return false;
        }
      }
      return true;
    } catch (RejectedException e) {
      return true; // the caller may see its name, but not its entries
    }
  }

  /// Lists a key if it is in the range, or else its common prefix.
  private Step add(String key, Runnable versions) {
    if (key.compareTo(start) < 0
        || !key.startsWith(range.prefix())
        || key.length() > ObjectTarget.MAX_KEY_BYTES) {
      return Step.CONTINUE;
    }
    Optional<String> common = range.commonPrefix(key);
    if (common.isEmpty()) {
      versions.run();
    } else {
      prefixes.add(KeyRange.decode(common.get()));
      start = KeyRange.skip(common.get());
    }
    return isFull() ? Step.STOP : common.isEmpty() ? Step.CONTINUE : Step.SEEK;
  }

  private boolean isResumed(String key) {
    return !query.afterVersion().isEmpty() && key.equals(range.start());
  }

  private void addCurrent(String key, Inode inode) {
    if (!isResumed(key)) {
      // A digest would reveal short content to a caller who may only list it.
      boolean readable = Permissions.isAllowed(state, query.caller(), inode, Permissions.READ);
      Inode shown =
          readable
              ? inode
              : inode.withObject(ObjectAttributes.NONE.withVersion(inode.object().version()));
      entries.add(ObjectStatus.of(KeyRange.decode(key), shown, versioned, /* latest= */ true));
    }
  }

  private void addVersions(String key, KeyHistory history) {
    Optional<KeyHistory.Entry> latest = history.latest();
    switch (latest.orElse(null)) {
      case KeyHistory.Current it -> addCurrent(key, it.file());
      case KeyHistory.Marker it when !it.stored() && !isResumed(key) ->
          entries.add(ObjectStatus.of(KeyRange.decode(key), it, /* latest= */ true));
      case null, default -> {}
    }
    long newest = isResumed(key) ? history.following(query.afterVersion()) : Long.MAX_VALUE;
    while (newest >= 0 && !isFull()) {
      List<KeyHistory.Entry> page = history.past(newest, PAGE);
      for (int i = 0; i < page.size() && !isFull(); i++) {
        addPast(
            KeyRange.decode(key), history, page.get(i), latest.equals(Optional.of(page.get(i))));
      }
      budget -= page.size();
      newest = page.size() < PAGE ? -1 : page.getLast().version().sequence() - 1;
    }
  }

  private void addPast(String key, KeyHistory history, KeyHistory.Entry entry, boolean latest) {
    if (entry instanceof KeyHistory.Marker marker) {
      entries.add(ObjectStatus.of(key, marker, latest));
    } else if (entry instanceof KeyHistory.Noncurrent version && !history.isCurrent(entry)) {
      history
          .content(entry)
          .filter(it -> permissions.isAllowed(version.row(), it, Permissions.READ))
          .ifPresent(it ->
              entries.add(ObjectStatus.of(key, it, /* versioned= */ true, /* latest= */ false)));
    }
  }

  private boolean isFull() {
    return entries.size() + prefixes.size() >= range.limit();
  }
}
