package io.skerry.sync.internal.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskCall;
import io.skerry.disk.DiskException;
import io.skerry.disk.DiskException.Kind;
import io.skerry.disk.FlushSet;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.EntryException;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.plan.ConflictName;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Retains replaced and deleted files, and returns them to the folder if they hold an edit.
/// Thread-safe.
///
/// Each batch of changes has a directory `staging/TIME_RANDOM`, in which new files are prepared and
/// into which old files are moved. One rename to `kept/TIME_RANDOM_BYTES` completes the batch, so a
/// directory that remains in `staging` needs recovery.
///
/// `kept` is in the state directory. If `staging` is on another file system, a batch is copied
/// instead, as soon as none of its files is known to be open for writing. Unless the system can
/// rule that out, [ReplacedOriginals] holds the files for as long as the copy is kept.
final class LocalTrash {
  static final String STAGING = "staging";
  static final String KEPT = "kept";

  /// The index of a copied batch, whose files cannot be written through an old descriptor.
  private static final String COPIED_INDEX = "paths";

  private static final String RETURNING = "returning";
  private static final String MERGE = "-merge";

  /// Starts the name of an empty file in a batch that only awaits its rename. The bytes follow.
  private static final String SETTLED = "settled-";

  private static final Duration MAX_AGE = Duration.ofDays(30);
  private static final long MAX_BYTES = 1L << 30;
  private static final long OVERHEAD_BYTES = 4096;
  private static final long MIN_RECLAIM_BYTES = 16 << 20;
  private static final int RECENT_FILES = 256;
  private static final Duration FULL_CHECK_INTERVAL = Duration.ofMinutes(30);
  private static final Pattern BATCH_NAME = Pattern.compile("[-\\dT.]+Z_[-a-z\\d]+_\\d{1,18}");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /// An open directory in `staging`.
  record Batch(String name, Descriptor directory) {}

  /// The directories that contain `staging` and `kept`, which may be the same.
  record Places(Descriptor work, Descriptor state, ReplacedOriginals originals) {}

  private final FolderTree tree;
  private final Descriptor work;
  private final Descriptor state;
  private final ReplacedOriginals originals;
  private final FlushSet changed;
  private final String device;
  private final Consumer<String> notices;

  /// The batches in `staging` that are not in use, with the slots that are known to be completed.
  private final Map<String, Set<Integer>> unfinished = new HashMap<>();

  private final Set<String> reported = new HashSet<>();
  private final NavigableMap<String, Long> sizes = new TreeMap<>();
  private long nextFullCheck = System.nanoTime();

  LocalTrash(
      FolderTree tree, Places places, FlushSet changed, String device, Consumer<String> notices)
      throws IOException {
    this.tree = tree;
    this.work = places.work();
    this.state = places.state();
    this.originals = places.originals();
    this.changed = changed;
    this.device = device;
    this.notices = notices;
    try (Descriptor staging = work.openOrCreateDirectory(STAGING);
        Descriptor kept = state.openOrCreateDirectory(KEPT)) {
      staging.names().forEach(name -> unfinished.put(name, Set.of()));
      List<String> batches = new ArrayList<>(kept.names());
      batches.addAll(originals.names());
      for (String name : batches) {
        if (BATCH_NAME.matcher(name).matches()) {
          sizes.put(name, Long.parseLong(name.substring(name.lastIndexOf('_') + 1)));
        }
      }
    }
  }

  /// Returns the batches that release 0.1.0 has kept in `work` to `staging`, from where [#recover]
  /// moves them to the state directory.
  static void restage(Descriptor work) throws IOException {
    if (!work.status(KEPT).isDirectory()) {
      return;
    }
    try (Descriptor kept = work.openDirectory(KEPT);
        Descriptor staging = work.openOrCreateDirectory(STAGING)) {
      for (String name : kept.names()) {
        if (BATCH_NAME.matcher(name).matches() && kept.status(name).isDirectory()) {
          int end = name.lastIndexOf('_');
          long bytes = Math.max(1, Long.parseLong(name.substring(end + 1)) - 2 * OVERHEAD_BYTES);
          try (Descriptor batch = kept.openDirectory(name)) {
            batch.openOrCreate(SETTLED + bytes).close();
            batch.sync();
          }
          kept.rename(name, staging, name.substring(0, end));
        }
      }
    }
  }

  Batch begin() throws IOException {
    return begin("");
  }

  private Batch begin(String suffix) throws IOException {
    String name =
        TIME.format(Instant.now())
            + "_"
            + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt())
            + suffix;
    try (Descriptor staging = work.openOrCreateDirectory(STAGING)) {
      return new Batch(name, withSpace(() -> staging.openOrCreateDirectory(name)));
    }
  }

  /// Durably records which entries a batch is about to displace.
  void announce(Batch batch, List<Displacement> intents) throws IOException {
    withSpace(DiskCall.of(() -> Displacement.writeIndex(batch.directory(), intents)));
    try (Descriptor staging = work.openDirectory(STAGING)) {
      staging.sync();
    }
  }

  /// Closes a batch. If that fails, [#recover] tries again.
  ///
  /// @param completed the slots of the operations that have taken effect
  void finish(Batch batch, Set<Integer> completed) {
    try (Descriptor directory = batch.directory()) {
      if (archiveOrMark(batch.name(), directory, settle(directory, completed))) {
        return;
      }
    } catch (IOException e) {
      // Recovery reports the error if it persists.
    }
    synchronized (this) {
      unfinished.put(batch.name(), Set.copyOf(completed));
    }
  }

  /// Finishes interrupted batches. Until this succeeds, a scan could find false deletions.
  synchronized void recover() throws IOException {
    for (String name : List.copyOf(unfinished.keySet())) {
      try (Descriptor staging = work.openOrCreateDirectory(STAGING)) {
        if (!staging.status(name).isDirectory() || recover(staging, name)) {
          unfinished.remove(name);
        }
      }
    }
  }

  private boolean recover(Descriptor staging, String name) throws IOException {
    try (Descriptor batch = staging.openDirectory(name)) {
      for (String file : batch.names()) {
        if (file.matches(SETTLED + "\\d{1,18}")) {
          return archiveOrMark(name, batch, Long.parseLong(file.substring(SETTLED.length())));
        }
      }
      Set<Integer> completed = unfinished.getOrDefault(name, Set.of());
      return archiveOrMark(name, batch, withSpace(() -> settle(batch, completed)));
    }
  }

  /// Returns false if a settled batch has to stay in `staging` for now. Windows does not rename a
  /// directory while a file in it is open, and recovery must not undo the batch's deletions.
  private boolean archiveOrMark(String name, Descriptor batch, long bytes) throws IOException {
    try {
      archive(name, bytes);
      return true;
    } catch (DiskException e) {
      if (bytes > 0 && !batch.finds(SETTLED + bytes)) {
        withSpace(() -> batch.create(SETTLED + bytes)).close();
        batch.sync();
      }
      return e.is(Kind.OTHER_DISK) && tryCopy(name, batch);
    }
  }

  /// Moves a settled batch to `kept` on another file system, or returns false.
  private synchronized boolean tryCopy(String name, Descriptor batch) {
    try (Descriptor staging = work.openDirectory(STAGING)) {
      if (hasWriter(batch)) {
        return false;
      }
      boolean closed = hasNoWriter(batch);
      String keptName = copyToKept(name, batch, closed);
      rescueEdited(batch, /* rehash= */ true);
      if (!closed) {
        try (Descriptor kept = state.openDirectory(KEPT);
            Descriptor copy = kept.openDirectory(keptName)) {
          originals.adopt(staging, name, copy, keptName);
        }
        return true;
      }
      for (String file : batch.names()) {
        if (!file.startsWith(SETTLED)) {
          batch.remove(file);
        }
      }
      batch.sync();
      DiskCopy.remove(staging, name);
      return true;
    } catch (IOException e) {
      if (reported.add(name)) {
        notices.accept("cannot move replaced files out of the folder: " + e.getMessage());
      }
      return false;
    }
  }

  /// Copies the smallest files up to the size limit, above which they would be evicted at once.
  ///
  /// @param closed whether the originals will be removed, so that only the copies take space
  /// @return the name of the copy
  private String copyToKept(String name, Descriptor batch, boolean closed) throws IOException {
    Map<String, Long> files = new HashMap<>();
    for (String file : batch.names()) {
      if (!file.startsWith(SETTLED)) {
        files.put(file, batch.status(file).size() + OVERHEAD_BYTES);
      }
    }
    List<String> selected = new ArrayList<>();
    long total = OVERHEAD_BYTES;
    for (var file : files.entrySet().stream().sorted(Map.Entry.comparingByValue()).toList()) {
      if (total + file.getValue() <= MAX_BYTES) {
        total += file.getValue();
        selected.add(file.getKey());
      }
    }
    if (!closed) {
      total = OVERHEAD_BYTES + files.values().stream().mapToLong(Long::longValue).sum();
    }
    String keptName = name + "_" + total;
    try (Descriptor kept = state.openOrCreateDirectory(KEPT);
        Descriptor copy = withEviction(() -> kept.openOrCreateDirectory(keptName))) {
      for (String file : selected) {
        copyOrDrop(batch, file, copy);
      }
      copy.sync();
      kept.sync();
    }
    sizes.put(keptName, total);
    return keptName;
  }

  private void copyOrDrop(Descriptor batch, String file, Descriptor copy) throws IOException {
    String to = file.equals(Displacement.INDEX) ? COPIED_INDEX : file;
    try {
      withEviction(DiskCall.of(() -> DiskCopy.copy(batch, file, copy, to)));
    } catch (DiskException e) {
      if (!e.is(Kind.DISK_FULL, Kind.DENIED)) {
        throw e;
      }
      copy.remove(to);
      notices.accept("cannot keep a replaced or deleted file: " + e.getMessage());
    }
  }

  /// Leaves only unedited old files in a batch, and returns the bytes that they occupy.
  private long settle(Descriptor batch, Set<Integer> completed) throws IOException {
    Set<String> names = new HashSet<>(batch.names());
    long bytes = 0;
    for (Displacement intent : Displacement.readIndex(batch)) {
      boolean done = completed.contains(intent.slot());
      for (String name : List.of(intent.removedName(), intent.exchangedName())) {
        if (!names.remove(name)) {
          continue;
        }
        boolean removed = name.equals(intent.removedName());
        if (!done && removed && restore(batch, name, intent.path())) {
          continue;
        }
        if (!done && !removed && Displacement.content(batch, name).equals(intent.newContent())) {
          batch.remove(name);
        } else if (intent.isEdited(batch, name, true)) {
          rescue(batch, name, intent.path());
        } else if (batch.status(name).links() > 1) {
          batch.remove(name); // The file still has a name, and edits through it are no conflicts.
        } else {
          bytes += batch.status(name).size() + OVERHEAD_BYTES;
        }
      }
    }
    names.remove(Displacement.INDEX);
    for (String name : names) {
      batch.remove(name);
    }
    if (bytes == 0) {
      batch.remove(Displacement.INDEX);
    }
    return bytes;
  }

  private void archive(String name, long bytes) throws IOException {
    try (Descriptor staging = work.openDirectory(STAGING);
        Descriptor kept = state.openOrCreateDirectory(KEPT)) {
      if (bytes == 0) {
        staging.removeDirectory(name);
        return;
      }
      long total = bytes + 2 * OVERHEAD_BYTES;
      String keptName = name + "_" + total;
      withSpace(DiskCall.of(() -> staging.rename(name, kept, keptName)));
      kept.sync();
      synchronized (this) {
        sizes.put(keptName, total);
      }
    }
  }

  /// Moves an entry into the folder, or returns false if the name is taken or has no parent.
  private boolean restore(Descriptor batch, String name, String path) throws IOException {
    try (Descriptor parent = tree.openParent(path)) {
      boolean moved = moveIn(batch, name, parent, TreePath.name(path));
      parent.sync();
      return moved;
    } catch (StaleEntryException e) {
      return false;
    }
  }

  private boolean moveIn(Descriptor batch, String name, Descriptor parent, String to)
      throws IOException {
    try {
      return tree.modify(() -> batch.renameIfAbsent(name, parent, to, true), parent);
    } catch (DiskException e) {
      if (!e.is(Kind.OTHER_DISK)) {
        throw e;
      }
    }
    // The folder has been moved to another disk since.
    try (Descriptor marker = tree.root().openDirectory(TreePath.STATE_DIRECTORY)) {
      DiskCopy.copy(batch, name, marker, RETURNING);
      boolean moved = tree.modify(() -> marker.renameIfAbsent(RETURNING, parent, to, true), parent);
      parent.sync();
      DiskCopy.remove(moved ? batch : marker, moved ? name : RETURNING);
      return moved;
    }
  }

  /// Makes an entry a conflict copy in the closest directory that still exists.
  private void rescue(Descriptor batch, String name, String path) throws IOException {
    String directory = TreePath.parent(path);
    while (!directory.isEmpty() && !tree.stat(directory).isDirectory()) {
      directory = TreePath.parent(directory);
    }
    if (!directory.equals(TreePath.parent(path)) && batch.status(name).isFile()) {
      try (Descriptor file = batch.open(name)) {
        file.setMode(file.status().mode() & 0700); // Its directory may have been private.
      }
    }
    // The file may still be growing, so its content does not identify it.
    Digest unique = Digest.of(batch.pathOf(name).getBytes(UTF_8));
    String original = TreePath.child(directory, TreePath.name(path));
    for (int attempt = 0; attempt < 10; attempt++) {
      String copy = ConflictName.of(original, device, unique);
      if (restore(batch, name, copy)) {
        notices.accept(path + ": edited while it was replaced or deleted; kept as " + copy);
        return;
      }
      unique = Digest.of(unique.toBytes());
    }
    throw new EntryException(path, "cannot create a conflict copy of " + batch.pathOf(name));
  }

  void retain(String path, byte[] content) throws IOException {
    FolderTree.validate(path);
    Batch batch = begin(MERGE);
    try (Descriptor directory = batch.directory()) {
      try (Descriptor file = withSpace(() -> directory.create(Displacement.fileName(0, path)))) {
        withSpace(DiskCall.of(() -> file.write(0, content)));
        file.sync();
      }
      directory.sync();
      if (!archiveOrMark(batch.name(), directory, content.length + OVERHEAD_BYTES)) {
        throw new EntryException(path, "cannot keep the inputs of the merge");
      }
    } catch (IOException e) {
      synchronized (this) {
        unfinished.put(batch.name(), Set.of());
      }
      throw e;
    }
  }

  /// Rescues files that were written through a descriptor that was still open, and applies the age
  /// and size limits.
  synchronized void maintain() {
    boolean full = System.nanoTime() - nextFullCheck >= 0;
    if (full) {
      nextFullCheck = System.nanoTime() + FULL_CHECK_INTERVAL.toNanos();
    }
    int checked = 0;
    for (String name = sizes.isEmpty() ? null : sizes.lastKey();
        name != null && (full || checked < RECENT_FILES);
        name = sizes.lowerKey(name)) {
      checked += 1 + inspect(name, false);
    }
    for (String name :
        List.copyOf(sizes.headMap(TIME.format(Instant.now().minus(MAX_AGE))).keySet())) {
      inspect(name, true);
    }
    evict(sizes.values().stream().mapToLong(Long::longValue).sum() - MAX_BYTES);
  }

  /// Runs an operation on the folder's disk, on which evicting kept files may free space.
  <T> T withSpace(DiskCall<T> operation) throws IOException {
    return work.equals(state) ? withEviction(operation) : operation.call();
  }

  /// Runs an operation, evicting kept files for as long as it finds the disk full.
  private <T> T withEviction(DiskCall<T> operation) throws IOException {
    while (true) {
      try {
        return operation.call();
      } catch (DiskException e) {
        if (!e.is(Kind.DISK_FULL) || !evict(MIN_RECLAIM_BYTES)) {
          throw e;
        }
        changed.flush(); // Closes descriptors that may refer to the evicted files.
        state.reclaimSpace();
      }
    }
  }

  /// Evicts oversized batches, then the oldest; merge inputs only if nothing else can be evicted.
  private synchronized boolean evict(long bytes) {
    if (bytes <= 0) {
      return false;
    }
    List<String> order = new ArrayList<>(sizes.keySet());
    order.sort(
        Comparator.comparing((String name) -> name.contains(MERGE))
            .thenComparing(name -> sizes.getOrDefault(name, 0L) <= MAX_BYTES));
    long freed = 0;
    for (String name : order) {
      if (freed >= bytes || (freed > 0 && name.contains(MERGE))) {
        break;
      }
      long size = sizes.getOrDefault(name, 0L);
      inspect(name, true);
      // A batch that is in use counts as well, so that it does not push out all the others.
      freed += sizes.containsKey(name) && size <= MAX_BYTES ? 0 : size;
    }
    return sizes.size() < order.size();
  }

  /// Rescues the edited files of a kept batch and returns the number of files checked.
  ///
  /// @param evict whether to remove the batch too, unless one of its files is open for writing
  private int inspect(String batchName, boolean evict) {
    try (Descriptor kept = state.openOrCreateDirectory(KEPT)) {
      if (!kept.status(batchName).isDirectory()) {
        originals.discard(batchName, it -> rescueEdited(it, /* rehash= */ true));
        sizes.remove(batchName);
        return 0;
      }
      try (Descriptor batch = kept.openDirectory(batchName)) {
        boolean remove = evict && !hasWriter(batch);
        int checked = rescueEdited(batch, remove);
        checked += originals.visit(batch, batchName, it -> rescueEdited(it, remove), remove);
        if (remove) {
          for (String name : batch.names()) {
            batch.remove(name);
          }
          kept.removeDirectory(batchName);
          sizes.remove(batchName);
        }
        return checked;
      }
    } catch (IOException e) {
      if (reported.add(batchName)) {
        notices.accept("cannot check kept files: " + e.getMessage());
      }
      return 0;
    }
  }

  /// Returns the number of files checked.
  private int rescueEdited(Descriptor batch, boolean rehash) throws IOException {
    List<Displacement> intents = Displacement.readIndex(batch);
    for (Displacement intent : intents) {
      for (String name : List.of(intent.removedName(), intent.exchangedName())) {
        if (intent.isEdited(batch, name, rehash)) {
          rescue(batch, name, intent.path());
        }
      }
    }
    return intents.size();
  }

  private static boolean hasNoWriter(Descriptor batch) throws IOException {
    for (Displacement intent : Displacement.readIndex(batch)) {
      for (String name : List.of(intent.removedName(), intent.exchangedName())) {
        if (batch.status(name).isFile() && !batch.hasNoWriter(name)) {
          return false;
        }
      }
    }
    return true;
  }

  private static boolean hasWriter(Descriptor batch) throws IOException {
    for (String name : batch.names()) {
      if (batch.status(name).isFile() && batch.hasWriter(name)) {
        return true;
      }
    }
    return false;
  }
}
