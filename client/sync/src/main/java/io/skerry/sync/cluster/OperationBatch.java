package io.skerry.sync.cluster;

import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.NewEntry;
import io.skerry.client.error.SkerryException;
import io.skerry.sync.endpoint.Attributes;
import io.skerry.sync.endpoint.Entry;
import io.skerry.sync.endpoint.Layout;
import io.skerry.sync.endpoint.OfflineException;
import io.skerry.sync.endpoint.Operation;
import io.skerry.sync.endpoint.Outcome;
import io.skerry.sync.endpoint.StaleEntryException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Executes independent operations: creations in bulk requests, all others concurrently.
final class OperationBatch {
  /// The layout of a smaller file is not worth a request.
  private static final int MIN_LAYOUT_BYTES = (16 << 10) + 1;

  private final ClusterTree tree;
  private final List<Operation> operations;
  private final Outcome[] outcomes;

  /// Once set, the remaining operations fail instead of each waiting for a timeout.
  private volatile @Nullable OfflineException offline;

  OperationBatch(ClusterTree tree, List<Operation> operations) {
    this.tree = tree;
    this.operations = operations;
    this.outcomes = new Outcome[operations.size()];
  }

  List<Outcome> execute(ExecutorService executor) throws InterruptedException {
    create();
    // Operations on hard links of one file change its ctime, so they run one after another.
    Map<Long, List<Integer>> byInode = new HashMap<>();
    for (int i = 0; i < outcomes.length; i++) {
      Entry entry =
          outcomes[i] instanceof Outcome.Applied applied
              ? applied.entry()
              : operations.get(i).expected();
      if (outcomes[i] == null || entry.size() >= MIN_LAYOUT_BYTES) {
        byInode.computeIfAbsent(entry.id(), id -> new ArrayList<>()).add(i);
      }
    }
    List<Callable<Object>> tasks =
        byInode.values().stream()
            .map(group -> Executors.callable(() -> group.forEach(this::complete)))
            .toList();
    for (Future<Object> task : executor.invokeAll(tasks)) {
      try {
        task.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException(e);
      }
    }
    return List.of(outcomes);
  }

  private void create() {
    List<Integer> indexes = new ArrayList<>();
    List<NewEntry> entries = new ArrayList<>();
    for (int i = 0; i < outcomes.length; i++) {
      try {
        if (operations.get(i).expected().isAbsent()) {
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
        outcomes[index] =
            new Outcome.Applied(entry(operation.action(), created.status()), Layout.EMPTY);
      } else if (results.get(i) instanceof CreateOutcome.Failed failed) {
        fail(
            index,
            offline != null
                ? failed.failure()
                : tree.transferFailure(operation.path(), failed.failure()));
      }
    }
  }

  private NewEntry newEntry(Operation operation) throws IOException {
    String target = tree.resolve(operation.path());
    if (operation.action() instanceof Operation.Write write) {
      return NewEntry.file(target, write.content(), ClusterTree.forNewFile(write.attributes()));
    } else if (operation.action() instanceof Operation.Link link) {
      return NewEntry.symbolicLink(target, link.target(), EntryAttributes.ofMode(0));
    } else if (operation.action() instanceof Operation.MakeDirectory directory) {
      int mode = (directory.attributes().mode() & ClusterTree.PERMISSIONS) | EntryUpdate.OWNER;
      return NewEntry.directory(target, EntryAttributes.ofMode(mode).inheriting());
    }
    throw new StaleEntryException(operation.path());
  }

  /// @param status may describe a later state, or have only an ID if the entry is already deleted
  private static Entry entry(Operation.Action action, FileStatus status) {
    if (action instanceof Operation.Write write) {
      return ClusterTree.created(status, write.content().remaining(), write.attributes());
    } else if (action instanceof Operation.Link link) {
      return Entry.link(status.inode(), link.target(), Attributes.NONE);
    }
    return Entry.directory(
        status.inode(), new Attributes(status.mode() & ClusterTree.PERMISSIONS, 0, ""));
  }

  /// Executes an operation unless it was a creation, and adds the layout of a written file.
  private void complete(int index) {
    Operation operation = operations.get(index);
    try {
      if (outcomes[index] == null) {
        requireOnline();
        Entry entry =
            new EntryUpdate(tree, operation.path(), operation.expected()).apply(operation.action());
        outcomes[index] = new Outcome.Applied(entry, Layout.EMPTY);
      }
      if (operation.action() instanceof Operation.Write
          && outcomes[index] instanceof Outcome.Applied applied
          && applied.entry().size() >= MIN_LAYOUT_BYTES
          && offline == null) {
        outcomes[index] = tree.withLayout(operation.path(), applied.entry(), this::noteOffline);
      }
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
