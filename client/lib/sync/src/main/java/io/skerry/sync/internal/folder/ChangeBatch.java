package io.skerry.sync.internal.folder;

import io.skerry.client.spi.PosixAcl;
import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskCall;
import io.skerry.disk.DiskException;
import io.skerry.disk.DiskException.Kind;
import io.skerry.disk.FileNames;
import io.skerry.disk.FlushSet;
import io.skerry.disk.Stat;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.EntryException;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Applies operations in phases, so that they share their disk flushes: stage the new files, make
/// them durable, record the [Displacement]s, and rename. Used once, by one thread.
///
/// An operation's *slot* is its position in the batch. `docs/internals/sync.md` has an example.
final class ChangeBatch {
  /// Puts the content of a new file into a directory, and returns its layout.
  interface Content {
    Layout stage(Descriptor directory, String name) throws IOException;
  }

  /// The part of an operation that changes the folder.
  private interface Step {
    Outcome.Applied run(Descriptor parent) throws IOException;
  }

  /// The part of an operation that leaves the folder unchanged.
  private interface Preparation {
    Step prepare(int slot, Descriptor parent) throws IOException;
  }

  /// The position, path and condition of an operation.
  private record Target(int slot, String path, Entry expected) {
    String name() {
      return TreePath.name(path);
    }

    String stagedName() {
      return expected.isAbsent() ? Integer.toString(slot) : Displacement.fileName(slot, path);
    }
  }

  private static final Outcome.Applied DONE = new Outcome.Applied(Entry.ABSENT, Layout.EMPTY);

  private final FolderTree tree;
  private final LocalTrash trash;
  private final FlushSet changed;
  private final FlushSet staged;
  private final List<Displacement> intents = new ArrayList<>();
  private final Set<Integer> completed = new HashSet<>();
  private final Set<Entry> displaced = new HashSet<>();

  /// The content of the new files that came in memory, by slot.
  private final Map<Integer, byte[]> written = new HashMap<>();

  private LocalTrash.@Nullable Batch batch;

  ChangeBatch(FolderTree tree, LocalTrash trash, FlushSet changed) {
    this.tree = tree;
    this.trash = trash;
    this.changed = changed;
    this.staged = tree.root().newFlushSet();
  }

  List<Outcome> apply(List<Operation> operations) {
    return run(
        operations.stream().map(Operation::path).toList(),
        (slot, parent) -> {
          Operation operation = operations.get(slot);
          return prepare(
              new Target(slot, operation.path(), operation.expected()), operation.action(), parent);
        });
  }

  /// Creates or replaces one file.
  ///
  /// @param hashed whether the digest of `expected` has already been checked
  Outcome.Applied commit(
      String path, Entry expected, boolean hashed, Attributes attributes, Content content)
      throws IOException {
    Target target = new Target(0, path, expected);
    Outcome outcome =
        run(
                List.of(path),
                (slot, parent) -> {
                  checkContent(
                      new Target(slot, path, hashed ? expected.withDigest(null) : expected),
                      parent);
                  return prepareFile(target, parent, attributes, content);
                })
            .get(0);
    if (outcome instanceof Outcome.Failed failed) {
      throw failed.cause();
    }
    return (Outcome.Applied) outcome;
  }

  private List<Outcome> run(List<String> paths, Preparation preparation) {
    Outcome[] outcomes = new Outcome[paths.size()];
    Map<Integer, Step> steps = new TreeMap<>();
    try (staged) {
      for (int slot = 0; slot < outcomes.length; slot++) {
        try (Descriptor parent = tree.openParent(paths.get(slot))) {
          steps.put(slot, preparation.prepare(slot, parent));
        } catch (IOException e) {
          outcomes[slot] = failure(paths.get(slot), e);
        }
      }
      staged.flush();
      if (!intents.isEmpty()) {
        trash.announce(batch(), intents);
      }
      steps.forEach((slot, step) -> outcomes[slot] = execute(slot, paths.get(slot), step));
    } catch (IOException e) {
      steps.keySet().forEach(slot -> outcomes[slot] = failure(paths.get(slot), e));
    } finally {
      if (batch != null) {
        trash.finish(batch, completed);
      }
    }
    for (int slot : completed) {
      if (outcomes[slot] instanceof Outcome.Applied applied && applied.entry().isFile()) {
        outcomes[slot] =
            new Outcome.Applied(confirm(slot, paths.get(slot), applied), applied.layout());
      }
    }
    return List.of(outcomes);
  }

  private Outcome execute(int slot, String path, Step step) {
    try (Descriptor parent = tree.openParent(path)) {
      Outcome outcome = step.run(parent);
      completed.add(slot);
      changed.add(parent);
      return outcome;
    } catch (IOException e) {
      return failure(path, e);
    }
  }

  /// Reports an error under the user's path instead of a staged name.
  private static Outcome failure(String path, IOException cause) {
    return new Outcome.Failed(
        cause instanceof DiskException error
            ? new EntryException(path, error.getReason(), cause)
            : cause);
  }

  /// Returns a written file's entry, with its stamp only if no other write can share that stamp. A
  /// write in the clock tick of the rename leaves the ctime unchanged, so the file is checked after
  /// that tick: against its bytes if they are at hand, else by its mtime or its digest.
  private Entry confirm(int slot, String path, Outcome.Applied applied) {
    Entry entry = applied.entry();
    byte[] bytes = written.get(slot);
    try (Descriptor parent = tree.openParent(path)) {
      Stat status = parent.status(TreePath.name(path));
      if (status.isCoarse() && status.isRacy()) {
        return entry.withoutStamp();
      }
      boolean rehash = bytes == null && !status.hasDistinctMtime();
      Entry expected = rehash ? entry.withDigest(applied.layout().fingerprint()) : entry;
      try (FileSource source = FileSource.open(parent, TreePath.name(path), expected)) {
        if (bytes != null && !Arrays.equals(bytes, source.file().read(0, bytes.length))) {
          return entry.withoutStamp();
        }
        source.verifyDigest();
      }
      return entry;
    } catch (IOException e) {
      return entry.withoutStamp();
    }
  }

  private LocalTrash.Batch batch() throws IOException {
    if (batch == null) {
      batch = trash.begin();
    }
    return batch;
  }

  private Step prepare(Target target, Operation.Action action, Descriptor parent)
      throws IOException {
    if (action instanceof Operation.SetAttributes set) {
      return current -> setAttributes(target, current, set.attributes());
    }
    if (action instanceof Operation.Move move) {
      return prepareMove(target, move.to());
    }
    if (action instanceof Operation.Duplicate duplicate) {
      return prepareDuplicate(target, parent, duplicate.to());
    }
    checkContent(target, parent);
    if (action instanceof Operation.Write write) {
      byte[] bytes = write.content().array();
      return prepareFile(
          target,
          parent,
          write.attributes(),
          (directory, name) -> {
            try (Descriptor file = directory.openOrCreate(name)) {
              file.write(0, bytes);
            }
            written.put(target.slot(), bytes);
            return write.pieces();
          });
    }
    if (action instanceof Operation.Link link) {
      return prepareLink(target, link.target());
    }
    if (action instanceof Operation.MakeDirectory make) {
      return current -> makeDirectory(target, current, make.attributes().mode());
    }
    return prepareDelete(target);
  }

  private void check(Target target, Descriptor parent) throws IOException {
    Entry actual = tree.stat(parent, target.name());
    Entry expected = target.expected();
    // Displacing one name of a hard-linked file changes the stamp of its other names.
    boolean matches =
        displaced.contains(expected)
            ? actual.withoutStamp().matches(expected.withoutStamp())
            : actual.matches(expected);
    if (!actual.isPresent() || !matches) {
      throw new StaleEntryException(target.path());
    }
  }

  private void checkContent(Target target, Descriptor parent) throws IOException {
    if (target.expected().isAbsent()) {
      checkAbsent(parent, target.name());
      checkStorable(target.path());
      return;
    }
    check(target, parent);
    if (target.expected().isFile()) {
      try (FileSource source = FileSource.open(parent, target.name(), target.expected())) {
        source.verifyDigest();
      }
    }
  }

  /// Fails if the name, or a name that the disk treats as equal, exists.
  static void checkAbsent(Descriptor parent, String name) throws IOException {
    if (parent.status(name).exists()) {
      throw taken(parent, name);
    }
  }

  private static IOException taken(Descriptor parent, String name) throws IOException {
    return FileNames.isExact(parent, name)
        ? new StaleEntryException(parent.pathOf(name))
        : new EntryException(parent.pathOf(name), FileNames.COLLISION);
  }

  private void checkStorable(String path) throws IOException {
    String name = TreePath.name(path);
    if (!FileNames.isComposed(name)
        || (FileNames.mayBeAltered(name) && tree.features().ignoresCase())) {
      LocalTrash.Batch probe = trash.begin();
      try {
        probe.directory().create(name).close();
        if (!probe.directory().names().contains(name)) {
          throw unstorable(path);
        }
      } catch (DiskException e) {
        throw creationFailure(path, e);
      } finally {
        trash.finish(probe, Set.of());
      }
    }
  }

  private static IOException unstorable(String path) {
    return new EntryException(path, FileNames.UNSTORABLE);
  }

  private IOException creationFailure(String path, DiskException cause) throws IOException {
    tree.openParent(path).close(); // Stale if the directory has just been removed.
    return cause.is(Kind.NOT_FOUND, Kind.UNSUPPORTED) ? unstorable(path) : cause;
  }

  private <T> T modify(DiskCall<T> change, Descriptor... directories) throws IOException {
    return trash.withSpace(() -> tree.modify(change, directories));
  }

  private Step prepareFile(Target target, Descriptor parent, Attributes attributes, Content content)
      throws IOException {
    Descriptor directory = batch().directory();
    String name = target.stagedName();
    try {
      Layout layout = trash.withSpace(() -> content.stage(directory, name));
      try (Descriptor file = directory.open(name)) {
        file.setMtime(attributes.mtime());
        // A file that its owner cannot read could be neither checked nor replaced later.
        int mode = attributes.mode() | (parent.userId() == 0 ? 0 : 0400);
        if (target.expected().isFile()) {
          try (FileSource old = FileSource.open(parent, target.name(), target.expected())) {
            FileAccess.copy(old.file(), file, mode);
          }
        } else {
          FileAccess.inherit(parent, file, mode);
        }
        staged.add(file);
        return prepareInstall(target, tree.toFile(file.status()), layout);
      }
    } catch (IOException e) {
      directory.remove(name); // Frees the space for the other operations.
      throw e;
    }
  }

  private Step prepareLink(Target target, String text) throws IOException {
    if (text.isEmpty() || !FileNames.isEncodable(text)) {
      throw new EntryException(target.path(), "invalid link target");
    }
    Descriptor directory = batch().directory();
    try {
      trash.withSpace(DiskCall.of(() -> directory.makeLink(target.stagedName(), text)));
    } catch (DiskException e) {
      throw e.is(Kind.UNSUPPORTED, Kind.NOT_PERMITTED)
          ? new EntryException(target.path(), "this disk cannot store the symbolic link", e)
          : e;
    }
    staged.add(directory);
    return prepareInstall(target, tree.stat(directory, target.stagedName()), Layout.EMPTY);
  }

  private Step prepareInstall(Target target, Entry entry, Layout layout) throws IOException {
    if (target.expected().isDirectory()) {
      throw new EntryException(target.path(), "is a directory");
    }
    Displacement intent =
        target.expected().isAbsent()
            ? null
            : intend(target, entry.withDigest(layout.fingerprint()));
    return parent -> {
      if (intent == null || !displace(target, parent, intent)) {
        install(target.stagedName(), parent, target.name());
      }
      if (!entry.isFile()) {
        return new Outcome.Applied(entry, layout);
      }
      Entry now = tree.toFile(parent.status(target.name()));
      return new Outcome.Applied(
          now.withoutStamp().matches(entry.withoutStamp()) ? now : entry.withoutStamp(), layout);
    };
  }

  private Displacement intend(Target target, Entry replacement) {
    Displacement intent =
        Displacement.of(target.slot(), target.path(), target.expected(), replacement);
    intents.add(intent);
    return intent;
  }

  /// Moves an entry into the batch. If an edit slips in after the check, [LocalTrash#finish]
  /// returns it to the folder.
  ///
  /// @return whether the replacement has taken its place in the same step
  private boolean displace(Target target, Descriptor parent, Displacement intent)
      throws IOException {
    Descriptor directory = batch().directory();
    DiskCall<Boolean> change =
        () -> {
          check(target, parent);
          if (!intent.newContent().isEmpty()
              && directory.exchange(intent.exchangedName(), parent, target.name())) {
            return true;
          }
          parent.rename(target.name(), directory, intent.removedName());
          if (!target.expected().isDirectory()
              && intent.isEdited(directory, intent.removedName(), false)) {
            throw new StaleEntryException(target.path());
          }
          return false;
        };
    try {
      boolean exchanged = modify(change, parent);
      displaced.add(target.expected());
      return exchanged;
    } catch (DiskException e) {
      throw e.isMissing() ? new StaleEntryException(target.path()) : e;
    }
  }

  private void install(String stagedName, Descriptor parent, String name) throws IOException {
    Descriptor directory = batch().directory();
    try {
      if (!modify(() -> directory.renameIfAbsent(stagedName, parent, name, true), parent)) {
        throw taken(parent, name);
      }
    } catch (DiskException e) {
      throw creationFailure(parent.pathOf(name), e);
    }
  }

  private Step prepareDelete(Target target) {
    if (!target.expected().isDirectory()) {
      Displacement intent = intend(target, Entry.ABSENT);
      return parent -> {
        displace(target, parent, intent);
        return DONE;
      };
    }
    return parent -> {
      check(target, parent);
      try {
        modify(DiskCall.of(() -> parent.removeDirectory(target.name())), parent);
      } catch (DiskException e) {
        throw e.isMissing() || e.is(Kind.NOT_EMPTY, Kind.EXISTS)
            ? new StaleEntryException(target.path())
            : e;
      }
      return DONE;
    };
  }

  private Outcome.Applied makeDirectory(Target target, Descriptor parent, int requested)
      throws IOException {
    int mode = (requested & 0777) | 0700;
    try {
      modify(DiskCall.of(() -> parent.makeDirectory(target.name(), mode)), parent);
    } catch (DiskException e) {
      throw e.is(Kind.EXISTS) ? taken(parent, target.name()) : creationFailure(target.path(), e);
    }
    try (Descriptor directory = parent.openDirectory(target.name())) {
      int created = directory.status().mode();
      // The umask does not apply, but a default ACL does.
      int limit = FileAccess.acl(parent, PosixAcl.DEFAULT).isEmpty() ? 0777 : created | 0700;
      directory.setMode((created & 07000) | (mode & limit));
      changed.add(directory);
      return new Outcome.Applied(tree.describe(directory, "", directory.status()), Layout.EMPTY);
    }
  }

  private Outcome.Applied setAttributes(Target target, Descriptor parent, Attributes wanted)
      throws IOException {
    check(target, parent);
    Entry expected = target.expected().withDigest(null);
    if (expected.type() == Entry.Type.LINK) {
      return new Outcome.Applied(expected, Layout.EMPTY);
    }
    try (Descriptor file = parent.open(target.name())) {
      Stat status = file.status();
      if (!tree.describe(file, "", status).matches(expected)) {
        throw new StaleEntryException(target.path());
      }
      if (expected.attributes().hasMode() && wanted.mode() != expected.attributes().mode()) {
        int readable = parent.userId() == 0 ? 0 : 0500;
        int retained = status.isDirectory() ? 07000 | readable : readable & 0400;
        file.setMode(
            (status.mode() & retained) | FileAccess.withinMask(file, wanted.mode() & 0777));
      }
      if (status.isFile() && wanted.mtime() != status.mtimeNanos()) {
        file.setMtime(wanted.mtime());
      }
      changed.add(file);
      Entry entry = expected.withAttributes(tree.describe(file, "", file.status()).attributes());
      // The new timestamps could hide a concurrent write.
      return new Outcome.Applied(entry.isFile() ? entry.withoutStamp() : entry, Layout.EMPTY);
    }
  }

  private Step prepareMove(Target target, String to) throws IOException {
    FolderTree.validate(to);
    checkStorable(to);
    String name = TreePath.name(to);
    boolean respelled =
        TreePath.parent(to).equals(TreePath.parent(target.path()))
            && FileNames.fold(name).equals(FileNames.fold(target.name()));
    Displacement intent = respelled ? intend(target, Entry.ABSENT) : null;
    return parent -> {
      check(target, parent);
      try (Descriptor destination = tree.openParent(to);
          Descriptor moved =
              parent.openDirectory(target.expected().isDirectory() ? target.name() : ".")) {
        int mode = moved.status().mode();
        if (!modify(
            () -> parent.renameIfAbsent(target.name(), destination, name, false),
            parent,
            destination,
            moved)) {
          if (intent == null) {
            throw taken(destination, name);
          }
          respell(target, parent, name, intent);
        }
        if (target.expected().isDirectory() && (mode & 0200) == 0) {
          try (Descriptor arrived = destination.openDirectory(name)) {
            arrived.setMode(mode);
          }
        }
        changed.add(destination);
        return DONE;
      } catch (DiskException e) {
        check(target, parent);
        throw TreePath.isWithin(to, target.path()) ? e : creationFailure(to, e);
      }
    };
  }

  /// Renames an entry to a name that the disk treats as equal to its present one.
  private void respell(Target target, Descriptor parent, String name, Displacement intent)
      throws IOException {
    String folded = FileNames.fold(name);
    if (FileNames.isExact(parent, name)
        || parent.names().stream().map(FileNames::fold).filter(folded::equals).count() != 1) {
      throw taken(parent, name);
    }
    try {
      modify(DiskCall.of(() -> parent.rename(target.name(), parent, name)), parent);
    } catch (DiskException e) {
      if (!e.is(Kind.UNSUPPORTED, Kind.NOT_EMPTY)) {
        throw e;
      }
    }
    if (!parent.names().contains(name)) { // Most drivers ignore a rename of an inode to itself.
      displace(target, parent, intent);
      install(intent.removedName(), parent, name);
    }
  }

  private Step prepareDuplicate(Target target, Descriptor parent, String to) throws IOException {
    FolderTree.validate(to);
    if (!TreePath.parent(to).equals(TreePath.parent(target.path()))) {
      throw new IOException(to + ": is not in the directory of " + target.path());
    }
    check(target, parent);
    checkContent(new Target(target.slot(), to, Entry.ABSENT), parent);
    Entry expected = target.expected();
    Descriptor directory = batch().directory();
    try (FileSource source = FileSource.open(parent, target.name(), expected);
        Descriptor copy = trash.withSpace(() -> directory.create(target.stagedName()))) {
      for (long at = 0; at < expected.size(); at += Descriptor.BUFFER_BYTES) {
        FileSink.writeSparse(trash, copy, at, source.file().read(at, Descriptor.BUFFER_BYTES));
      }
      copy.truncate(expected.size());
      copy.setMtime(expected.attributes().mtime());
      FileAccess.copy(source.file(), copy, expected.attributes().mode());
      source.verify();
      staged.add(copy);
    }
    return current -> {
      install(target.stagedName(), current, TreePath.name(to));
      return DONE;
    };
  }
}
