package io.skerry.metadata.maintenance.rekey;

import io.skerry.metadata.maintenance.erasure.TranscodeScheduler;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.PendingReencryption;
import io.skerry.metadata.model.keys.Reencryption;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.BackgroundWriteHeadroom;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.extent.CompactionRange;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Selects the ranges of queued files that workers rewrite under new keys. Thread-safe.
///
/// As in transcoding, there are no leases: each round assigns every remaining range once, so a
/// range that keeps failing does not hold up the others. State exists only in the leader's memory.
public final class ReencryptionScheduler {
  /// Maximum number of ranges in a task.
  public static final int MAX_RANGES = 32;

  /// Delay after a round that assigned a range, long enough for most workers to finish.
  static final long ROUND_DELAY_MILLIS = 5_000;

  /// Ranges share a task up to this total, which also bounds the inline data in a response.
  private static final int BATCH_BYTES = 1 << 20;

  private static final int PAGE_SIZE = 64;

  /// Maximum number of pages examined per request and namespace.
  private static final int MAX_PAGES = 128;

  private final Map<Integer, Round> rounds = new HashMap<>();
  private int rotation;

  /// Returns whether a range is due, without consuming it.
  public synchronized boolean hasWork(StateReader state, long nowMillis) {
    return dueRound(state, nowMillis).isPresent();
  }

  /// Returns one large range or several small ones, all of one namespace. A range larger than
  /// [TranscodeScheduler#MAX_BYTES] is a single extent and is returned until the caller splits it.
  public synchronized List<CompactionRange> take(StateReader state, long nowMillis) {
    rotation++;
    return dueRound(state, nowMillis).map(round -> round.take(state, nowMillis)).orElse(List.of());
  }

  private Optional<Round> dueRound(StateReader state, long nowMillis) {
    List<Reencryption> all = new ArrayList<>(state.scanAll(Reencryption.all()));
    all.removeIf(row -> row.pendingFiles() == 0);
    Collections.rotate(all, rotation);
    for (Reencryption row : all) {
      Namespace.Policy policy = state.get(Namespace.key(row.namespace())).orElseThrow().policy();
      Round round = rounds.computeIfAbsent(row.namespace(), Round::new);
      round.pagesLeft = MAX_PAGES;
      if (Math.abs(nowMillis - round.endedMillis) >= ROUND_DELAY_MILLIS
          && BackgroundWriteHeadroom.isSufficient(ClusterMap.of(state), policy)
          && round.peek(state, nowMillis).isPresent()) {
        return Optional.of(round);
      }
    }
    return Optional.empty();
  }

  /// A position in one namespace's queue.
  private static final class Round {
    private final int namespace;
    private RowRange<PendingReencryption> files;

    /// The last extent that was assigned or skipped.
    private Optional<Extent> passed = Optional.empty();

    private boolean assigned;
    private long endedMillis;
    private int pagesLeft;

    Round(int namespace) {
      this.namespace = namespace;
      this.files = PendingReencryption.of(namespace);
    }

    List<CompactionRange> take(StateReader state, long nowMillis) {
      pagesLeft = MAX_PAGES;
      List<CompactionRange> batch = new ArrayList<>();
      long bytes = 0;
      while (batch.size() < MAX_RANGES) {
        CompactionRange next = peek(state, nowMillis).orElse(null);
        if (next == null || (bytes > 0 && bytes + next.bytes() > BATCH_BYTES)) {
          break;
        }
        batch.add(next);
        bytes += next.bytes();
        if (next.bytes() <= TranscodeScheduler.MAX_BYTES) {
          passed = Optional.of(next.extents().getLast());
          assigned = true;
        }
      }
      return batch;
    }

    Optional<CompactionRange> peek(StateReader state, long nowMillis) {
      while (pagesLeft-- > 0) {
        List<PendingReencryption> next = state.scan(files, 1);
        if (next.isEmpty()) {
          files = PendingReencryption.of(namespace);
          passed = Optional.empty();
          endedMillis = assigned ? nowMillis : 0;
          assigned = false;
          break;
        }
        PendingReencryption file = next.getFirst();
        List<Extent> page = nextExtents(state, file);
        List<Extent> run = firstRun(state, file, page);
        if (!run.isEmpty()) {
          return Optional.of(new CompactionRange(run));
        }
        if (page.size() < PAGE_SIZE) {
          files = files.after(file.key());
        } else {
          passed = Optional.of(page.getLast());
        }
      }
      return Optional.empty();
    }

    /// Returns nothing for a file that has no usable new key.
    private List<Extent> nextExtents(StateReader state, PendingReencryption file) {
      long key = state.get(file.inodeKey()).map(Inode::fileKey).orElse(0L);
      if (key == 0
          || FileKeys.isOld(state, namespace, key)
          || FileKeys.isDestroyed(state, namespace, key)) {
        return List.of();
      }
      long from = passed.filter(it -> it.inode().equals(file.inode())).map(Extent::end).orElse(0L);
      return state.scan(
          Extent.from(namespace, file.inode(), Math.max(from, file.offset())), PAGE_SIZE);
    }

    /// After a failure, extents are not merged, so that a damaged one does not hold up its
    /// neighbors.
    private List<Extent> firstRun(StateReader state, PendingReencryption file, List<Extent> page) {
      int chunkBytes = state.get(Namespace.key(namespace)).orElseThrow().policy().chunkBytes();
      int maxBytes =
          file.failure().isEmpty() ? Math.min(chunkBytes, TranscodeScheduler.MAX_BYTES) : 0;
      List<Extent> run = new ArrayList<>();
      for (Extent extent : page) {
        if (!run.isEmpty()
            && (extent.offset() != run.getLast().end()
                || extent.end() - run.getFirst().offset() > maxBytes)) {
          break;
        }
        long key = state.get(Chunk.key(extent.chunk())).orElseThrow().fileKey();
        if (FileKeys.isOld(state, namespace, key) && !FileKeys.isDestroyed(state, namespace, key)) {
          run.add(extent);
        }
      }
      return run;
    }
  }
}
