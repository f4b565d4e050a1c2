package io.skerry.sync.internal.folder;

import static io.skerry.sync.internal.endpoint.TreePath.STATE_DIRECTORY;

import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskCall;
import io.skerry.disk.DiskException;
import io.skerry.disk.DiskException.Kind;
import io.skerry.disk.FileNames;
import io.skerry.disk.Stat;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Resolves and observes paths without leaving the folder. Thread-safe.
///
/// Every call resolves its path from the root, so no operation follows a link or reaches a
/// directory that has been moved away. Checking a directory's name and contents takes five system
/// calls. Once that is done, the kernel resolves its whole path in one.
final class FolderTree {
  private static final int MAX_CHECKED = 16_384;
  private static final String PROBE = "probe";
  private static final String NOT_UTF8 = "the name is not valid UTF-8";
  private static final String RESERVED_BY_WINDOWS = "the name is not valid on Windows";
  private static final String RESERVED = "the name is reserved for the state of a synced folder";

  private final Descriptor root;
  private final Stat rootStatus;

  /// The directories that were checked together with their ancestors, by path. Those whose path has
  /// other spellings on this disk are left out, because the kernel would accept any of them.
  private final Map<String, Stat> checked = new ConcurrentHashMap<>();

  private volatile Features features;

  /// What a disk stores besides files and directories, and how it compares names.
  record Features(boolean modes, boolean links, boolean ignoresCase) {}

  FolderTree(Descriptor root) throws IOException {
    this.root = root;
    Stat state = root.status(STATE_DIRECTORY);
    // An estimate that needs no write: the marker directory was given this mode.
    boolean modes = root.status().isUnix() && (!state.exists() || (state.mode() & 0777) == 0700);
    this.features = new Features(modes, modes, ignoresCase());
    this.rootStatus = root.status();
  }

  Descriptor root() {
    return root;
  }

  private boolean ignoresCase() throws IOException {
    return root.finds(STATE_DIRECTORY.toUpperCase(Locale.ROOT));
  }

  /// Returns the status that the root had when it was opened.
  Stat rootStatus() {
    return rootStatus;
  }

  Features features() {
    return features;
  }

  /// Finds the features by trying them in a directory that no other process uses.
  void probe(Descriptor directory) throws IOException {
    directory.remove(PROBE);
    boolean modes = rootStatus.isUnix();
    try (Descriptor file = directory.create(PROBE)) {
      for (int mode : new int[] {0750, 0604}) {
        file.setMode(mode);
        modes &= (file.status().mode() & 0777) == mode;
      }
    } finally {
      directory.remove(PROBE);
    }
    boolean links;
    try {
      directory.makeLink(PROBE, "a/b");
      links = directory.status(PROBE).isLink();
    } catch (DiskException e) {
      if (e.is(Kind.DISK_FULL)) {
        throw e;
      }
      links = false;
    }
    directory.remove(PROBE);
    features = new Features(modes, links, ignoresCase());
  }

  /// Returns whether a name is a spelling of the marker directory.
  private static boolean isReserved(String name) {
    return (name.charAt(0) == '.' || name.charAt(0) > '~')
        && FileNames.fold(name).equals(STATE_DIRECTORY);
  }

  static void validate(String path) throws IOException {
    if (!FileNames.isEncodable(path)) {
      throw new FileSystemException(path, null, "invalid path");
    }
    for (String name : path.split("/", -1)) {
      if (!TreePath.isValidName(name)) {
        throw new FileSystemException(path, null, "invalid path");
      }
      if (isReserved(name)) {
        throw new FileSystemException(path, null, RESERVED);
      }
    }
  }

  /// Opens a directory, or throws [StaleEntryException] if the path does not name one.
  Descriptor openDirectory(String path) throws IOException {
    if (!path.isEmpty()) {
      validate(path);
    }
    return walk(path);
  }

  Descriptor openParent(String path) throws IOException {
    validate(path);
    return walk(TreePath.parent(path));
  }

  /// Makes later calls check each directory again.
  void forgetChecks() {
    checked.clear();
  }

  private Descriptor walk(String path) throws IOException {
    if (path.isEmpty()) {
      return root.openDirectory(".");
    }
    Optional<Descriptor> known = reopen(path);
    if (known.isPresent()) {
      return known.get();
    }
    try (Descriptor parent = walk(TreePath.parent(path))) {
      return enter(parent, TreePath.name(path));
    }
  }

  /// Opens a directory if the path still leads to the inode that was checked.
  private Optional<Descriptor> reopen(String path) throws IOException {
    Stat known = checked.get(path);
    Optional<Descriptor> found = known == null ? Optional.empty() : root.tryOpenBeneath(path);
    if (known == null || found.isEmpty()) {
      return Optional.empty();
    }
    boolean same = false;
    try {
      same = found.get().status().isSameInode(known);
      return same ? found : Optional.empty();
    } finally {
      if (!same) {
        found.get().close();
      }
    }
  }

  private Descriptor enter(Descriptor parent, String name) throws IOException {
    Descriptor child;
    try {
      child = parent.openDirectory(name);
    } catch (DiskException e) {
      throw e.isMissing() || e.is(Kind.NAME_TOO_LONG)
          ? new StaleEntryException(parent.pathOf(name))
          : e;
    }
    try {
      boolean ambiguous = FileNames.isAmbiguous(parent, name);
      if (ambiguous && !parent.names().contains(name)) {
        throw new StaleEntryException(parent.pathOf(name));
      }
      Stat status = child.status();
      Entry entry = describe(child, "", status);
      if (entry.isAbsent()) {
        throw new StaleEntryException(parent.pathOf(name));
      }
      if (!entry.isDirectory()) {
        throw new FileSystemException(parent.pathOf(name), null, entry.detail());
      }
      if (!ambiguous && (parent.pathOf("").isEmpty() || checked.containsKey(parent.pathOf("")))) {
        if (checked.size() >= MAX_CHECKED) {
          forgetChecks();
        }
        checked.put(child.pathOf(""), status);
      }
      return child;
    } catch (IOException e) {
      child.close();
      throw e;
    }
  }

  Entry stat(String path) throws IOException {
    try (Descriptor parent = openParent(path)) {
      String name = TreePath.name(path);
      Entry entry = stat(parent, name);
      // A pass looks up the escaped names that it has reported.
      boolean invalid =
          entry.isAbsent()
              && (name.contains("\\x")
                  || !(rootStatus.isUnix() || FileNames.isValidOnWindows(name)))
              && parent.children().stream().anyMatch(it -> !it.valid() && it.name().equals(name));
      return invalid ? undecodable() : entry;
    } catch (StaleEntryException e) {
      return Entry.ABSENT;
    } catch (FileSystemException e) {
      return Entry.unknown(String.valueOf(e.getReason()));
    }
  }

  private Entry undecodable() {
    return Entry.unknown(rootStatus.isUnix() ? NOT_UTF8 : RESERVED_BY_WINDOWS);
  }

  Entry stat(Descriptor parent, String name) throws IOException {
    Stat status = parent.status(name);
    return status.exists() && FileNames.isExact(parent, name)
        ? describe(parent, name, status)
        : Entry.ABSENT;
  }

  Map<String, Entry> list(String path) throws IOException {
    try (Descriptor directory = openDirectory(path)) {
      Map<String, Entry> entries = new HashMap<>();
      Stat before = directory.status();
      boolean racy = before.isRacy();
      List<Descriptor.Child> children = directory.children();
      if (racy || directory.status().ctimeNanos() != before.ctimeNanos()) {
        // A read can miss a name that is replaced concurrently, which would look like a deletion.
        children.addAll(directory.children());
      }
      for (Descriptor.Child child : children) {
        String name = child.name();
        if (!child.valid()) {
          entries.put(name, undecodable());
        } else if (!name.equals(STATE_DIRECTORY) && !entries.containsKey(name)) {
          Entry entry = describeListed(directory, name);
          if (!entry.isAbsent()) {
            entries.put(name, entry);
          }
        }
      }
      return entries;
    } catch (DiskException e) {
      throw e.isMissing() ? new StaleEntryException(path) : e;
    }
  }

  List<String> names(String path) throws IOException {
    try (Descriptor directory = openDirectory(path)) {
      return directory.children().stream().map(Descriptor.Child::name).toList();
    } catch (DiskException e) {
      throw e.isMissing() ? new StaleEntryException(path) : e;
    }
  }

  private Entry describeListed(Descriptor directory, String name) throws IOException {
    try {
      return isReserved(name)
          ? Entry.unknown(RESERVED)
          : describe(directory, name, directory.status(name));
    } catch (DiskException e) {
      return Entry.unknown(String.valueOf(e.getReason()));
    }
  }

  Entry describe(Descriptor parent, String name, Stat status) throws IOException {
    if (!status.exists()) {
      return Entry.ABSENT;
    }
    // On overlayfs, only directories report the device of the mount.
    if (status.mount() != rootStatus.mount()
        || (status.isDirectory() && status.device() != rootStatus.device())) {
      return Entry.unknown("is on another file system");
    }
    if (status.isFile()) {
      return toFile(status);
    }
    if (status.isDirectory()) {
      return parent
              .status(TreePath.child(/* directory= */ name, /* name= */ STATE_DIRECTORY))
              .isDirectory()
          ? Entry.unknown("is a synced folder of its own: it contains " + STATE_DIRECTORY)
          : Entry.directory(status.id(), new Attributes(mode(status), 0, ""));
    }
    if (status.isLink()) {
      return FileNames.decode(parent.readLink(name))
          .map(target -> Entry.link(status.id(), target, Attributes.NONE))
          .orElseGet(() -> Entry.unknown("the link target is not valid UTF-8"));
    }
    return Entry.ignored("sockets, FIFOs and devices are not synchronized");
  }

  /// Returns the entry of a regular file.
  Entry toFile(Stat status) {
    return Entry.file(
        status.id(),
        status.stamp(),
        status.size(),
        new Attributes(mode(status), status.mtimeNanos(), ""));
  }

  private int mode(Stat status) {
    return features.modes()
        ? status.mode() & 0777
        : Attributes.NO_MODE | (status.mode() & Stat.usualMode(status.isDirectory()));
  }

  /// Runs a change to directories. If it is denied, repeats it while their owner may write them.
  <T> T modify(DiskCall<T> change, Descriptor... directories) throws IOException {
    try {
      return change.call();
    } catch (DiskException e) {
      if (!e.is(Kind.DENIED)) {
        throw e;
      }
      return modifyReadOnly(change, directories);
    }
  }

  private synchronized <T> T modifyReadOnly(DiskCall<T> change, Descriptor... directories)
      throws IOException {
    List<Descriptor> unlocked = new ArrayList<>();
    try {
      for (Descriptor directory : directories) {
        int mode = directory.status().mode();
        if ((mode & 0200) == 0) {
          directory.setMode(mode | 0200);
          unlocked.add(directory);
        }
      }
      return change.call();
    } finally {
      for (Descriptor directory : unlocked) {
        Stat status = directory.status();
        if (status.exists()) { // A portable descriptor does not follow a rename.
          directory.setMode(status.mode() & ~0200);
        }
      }
    }
  }
}
