package io.skerry.metadata.maintenance.rekey;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.keys.AdvanceReencryption;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.keys.PendingReencryption;
import io.skerry.metadata.model.keys.Reencryption;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyUnavailableException;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Drives the metadata part of a data group's re-encryptions on its leader. Workers rewrite the
/// data. Not thread-safe.
public final class FileKeyReplacer {
  private static final int PAGE_SIZE = 128;

  /// Steps per run and namespace. At two runs per second, this allows 4,000 files per second.
  private static final int MAX_STEPS = 16;

  private final GroupReplica replica;
  private final KeyRing keys;

  /// For each namespace, the queued files that the current round has yet to revisit.
  private final Map<Integer, RowRange<PendingReencryption>> unvisited = new HashMap<>();

  public FileKeyReplacer(GroupReplica replica, KeyRing keys) {
    this.replica = replica;
    this.keys = keys;
  }

  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader()) {
      return;
    }
    for (Reencryption row : replica.readApplied(view -> view.scanAll(Reencryption.all()))) {
      for (int step = 0; step < MAX_STEPS && !row.isComplete() && replica.isLeader(); step++) {
        Optional<Command> next = replica.readApplied(view -> next(view, row.namespace()));
        if (next.isEmpty()) {
          break;
        }
        ServiceCommands.submit(replica, next.get());
      }
    }
  }

  private Optional<Command> next(StateReader state, int id) {
    Namespace namespace = state.get(Namespace.key(id)).orElseThrow();
    WrappedKey sample;
    try {
      sample = keys.newFileKey(namespace);
    } catch (KeyUnavailableException e) {
      return Optional.empty(); // erased or not loaded yet
    }
    boolean scanning = state.get(Reencryption.key(id)).orElseThrow().isScanning();
    List<InodeId> due = scanning ? List.of() : dueFiles(state, id, sample);
    return scanning || !due.isEmpty()
        ? Optional.of(new AdvanceReencryption(id, due, () -> keys.newFileKey(namespace)))
        : Optional.empty();
  }

  /// Returns the files of the next page that a dry run changes, so that waiting adds no log
  /// entries.
  private List<InodeId> dueFiles(StateReader state, int id, WrappedKey sample) {
    RowRange<PendingReencryption> all = PendingReencryption.of(id);
    List<PendingReencryption> page = state.scan(unvisited.getOrDefault(id, all), PAGE_SIZE);
    unvisited.put(id, page.size() < PAGE_SIZE ? all : all.after(page.getLast().key()));
    List<InodeId> due = new ArrayList<>();
    for (PendingReencryption file : page) {
      Overlay dryRun = new Overlay(state, replica.openFiles());
      var _ = new AdvanceReencryption(id, List.of(file.inode()), () -> sample).apply(dryRun);
      if (dryRun.size() > 0) {
        due.add(file.inode());
      }
    }
    return due;
  }
}
