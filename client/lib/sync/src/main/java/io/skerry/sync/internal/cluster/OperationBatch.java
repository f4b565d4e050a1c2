package io.skerry.sync.internal.cluster;

import io.skerry.client.CreateOutcome;
import io.skerry.client.FileStatus;
import io.skerry.client.NewEntry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.types.ErrorCode;
import io.skerry.sync.OfflineException;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Executes independent operations: creations and exact overwrites in bulk requests, all others
/// concurrently.
final class OperationBatch {
  /// The layout of a smaller file is not worth storing.
  private static final int MIN_LAYOUT_BYTES = (16 << 10) + 1;

  private final ClusterTree tree;
  private final List<Operation> operations;
  private final Outcome[] outcomes;

  /// The files that can be overwritten in a bulk request, by index.
  private final Map<Integer, FileStatus> overwritten = new ConcurrentHashMap<>();

  /// Once set, the remaining operations fail instead of each waiting for a timeout.
  private volatile @Nullable OfflineException offline;

  OperationBatch(ClusterTree tree, List<Operation> operations) {
    this.tree = tree;
    this.operations = operations;
    this.outcomes = new Outcome[operations.size()];
  }

  List<Outcome> execute(Parallel calls) throws IOException {
    calls.forEach(
        IntStream.range(0, outcomes.length).filter(this::mayOverwrite).boxed().toList(),
        this::prepareOverwrite);
    create();
    // Operations on hard links of one file change its ctime, so they run one after another.
    Map<Long, List<Integer>> byInode = new HashMap<>();
    for (int i = 0; i < outcomes.length; i++) {
      if (outcomes[i] == null) {
        byInode.computeIfAbsent(operations.get(i).expected().id(), id -> new ArrayList<>()).add(i);
      }
    }
    calls.forEach(List.copyOf(byInode.values()), group -> group.forEach(this::complete));
    return List.of(outcomes);
  }

  private boolean mayOverwrite(int index) {
    Operation operation = operations.get(index);
    return tree.isExact()
        && operation.expected().isFile()
        && operation.action() instanceof Operation.Write write
        && write.content().hasRemaining();
  }

  private void prepareOverwrite(int index) {
    Operation operation = operations.get(index);
    try {
      requireOnline();
      Optional<FileStatus> known = tree.seen().take(operation.path(), operation.expected());
      FileStatus status =
          known.isPresent() ? known.get() : tree.require(operation.path(), operation.expected());
      if (tree.writesInPlace(status, ((Operation.Write) operation.action()).attributes())) {
        overwritten.put(index, status);
      }
    } catch (IOException e) {
      fail(index, e);
    }
  }

  /// Returns whether an overwrite that was rejected may succeed with a staged file.
  private boolean needsStaging(int index, ErrorCode error) {
    return overwritten.containsKey(index)
        && (error == ErrorCode.VERSION_CONFLICT || error == ErrorCode.FILE_TOO_LARGE);
  }

  private void create() {
    List<Integer> indexes = new ArrayList<>();
    List<NewEntry> entries = new ArrayList<>();
    for (int i = 0; i < outcomes.length; i++) {
      try {
        FileStatus old = overwritten.get(i);
        if (old != null && operations.get(i).action() instanceof Operation.Write write) {
          entries.add(
              NewEntry.overwrite(
                  tree.ifUnchanged(old), write.content(), tree.forFile(write.attributes())));
          indexes.add(i);
        } else if (operations.get(i).expected().isAbsent()) {
          entries.add(newEntry(operations.get(i)));
          indexes.add(i);
        }
      } catch (IOException e) {
        fail(i, e);
      }
    }
    List<CreateOutcome> results = tree.files().createAll(entries);
    for (int i = 0; i < results.size(); i++) {
      int index = indexes.get(i);
      Operation operation = operations.get(index);
      if (results.get(i) instanceof CreateOutcome.Created created) {
        Entry entry = entry(operation, created.status());
        outcomes[index] =
            new Outcome.Applied(
                entry,
                entry.size() < MIN_LAYOUT_BYTES ? Layout.EMPTY : ClusterLayout.of(created.runs()));
      } else if (results.get(i) instanceof CreateOutcome.Failed failed
          && !needsStaging(index, failed.failure().errorCode())) {
        fail(
            index,
            offline != null
                ? failed.failure()
                : tree.transferFailure(operation.path(), failed.failure()));
      }
    }
  }

  private NewEntry newEntry(Operation operation) throws IOException {
    String target = tree.resolveNew(operation.path());
    return switch (operation.action()) {
      case Operation.Write write ->
          NewEntry.file(target, write.content(), tree.forFile(write.attributes()));
      case Operation.Link link -> tree.newLink(target, link);
      case Operation.MakeDirectory directory -> {
        Attributes wanted = directory.attributes();
        int mode = wanted.mode() | (tree.isExact() ? 0 : EntryUpdate.OWNER);
        yield NewEntry.directory(target, tree.forEntry(wanted.withMode(mode)));
      }
      default -> throw new StaleEntryException(operation.path());
    };
  }

  /// @param status may describe a later state, or have only an ID if the entry is already deleted
  private Entry entry(Operation operation, FileStatus status) {
    Entry old = operation.expected();
    if (operation.action() instanceof Operation.Write write) {
      int size = write.content().remaining();
      return old.isAbsent()
          ? tree.created(status, size, write.attributes())
          : Entry.file(old.id(), old.stamp() + 1, size, write.attributes());
    } else if (operation.action() instanceof Operation.Link link) {
      return tree.createdLink(status, link);
    }
    tree.rememberDirectory(operation.path(), status.inode());
    return Entry.directory(
        status.inode(),
        tree.isExact()
            ? ((Operation.MakeDirectory) operation.action()).attributes()
            : new Attributes(ClusterTree.mode(status), 0, ""));
  }

  /// Executes an operation that no bulk request has covered.
  private void complete(int index) {
    Operation operation = operations.get(index);
    try {
      requireOnline();
      Entry entry =
          new EntryUpdate(tree, operation.path(), operation.expected()).apply(operation.action());
      outcomes[index] =
          operation.action() instanceof Operation.Write && entry.size() >= MIN_LAYOUT_BYTES
              ? tree.withLayout(operation.path(), entry, this::noteOffline)
              : new Outcome.Applied(entry, Layout.EMPTY);
    } catch (IOException e) {
      fail(index, e);
    }
  }

  private void requireOnline() throws OfflineException {
    OfflineException earlier = offline;
    if (earlier != null) {
      throw earlier;
    }
  }

  private void noteOffline(IOException failure) {
    if (failure instanceof OfflineException e) {
      offline = e;
    }
  }

  private void fail(int index, IOException cause) {
    IOException failure =
        cause instanceof SkerryException e
            ? ClusterErrors.ofConditional(operations.get(index).path(), e)
            : cause;
    noteOffline(failure);
    outcomes[index] = new Outcome.Failed(failure);
  }
}
