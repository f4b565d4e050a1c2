package io.skerry.metadata.health;

import io.skerry.metadata.health.MassRewrite.Writer;
import io.skerry.metadata.model.feed.Author;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.feed.FeedBatch.Event;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.content.EncryptedCopies;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/// Follows the change feed of one namespace, and finds the writers that replace plain files with
/// ciphertext (ADR 0075). A new detector reaches the same result by reading the last day again. Not
/// thread-safe.
final class RewriteDetector {
  static final int MIN_FILES = 20;

  /// How long an alert outlasts the last rewrite.
  static final Duration RETENTION = Duration.ofDays(1);

  /// Rewrites that are further apart are unrelated.
  static final Duration MAX_GAP = Duration.ofHours(1);

  private static final Duration EXPIRY_INTERVAL = Duration.ofMinutes(1);
  private static final int EVENTS_PER_STEP = 2_048;
  private static final int BATCHES_PER_SCAN = 64;
  private static final int MAX_TRACES = 20_000;
  private static final int MAX_ENCRYPTED = 100_000;

  /// If a writer replaces more files in one step, only a sample is examined until one is encrypted.
  private static final int MAX_UNSAMPLED = 32;

  private static final int SAMPLE_STRIDE = 8;

  private final int namespace;

  /// The least recently changed first.
  private final SequencedMap<Key, FileTrace> traces = new LinkedHashMap<>();

  private final Map<Writer, Episode> episodes = new LinkedHashMap<>();

  /// The files that hold the ciphertext.
  private final Map<InodeId, Episode> encrypted = new HashMap<>();

  /// The sequence number of the last event read; negative before the first step.
  private long position = -1;

  /// The time up to which traces and episodes have expired.
  private long expiredNanos;

  private record Key(Writer writer, InodeId inode) {}

  /// The rewrites of one writer.
  private static final class Episode {
    int files;
    long sinceNanos = Long.MAX_VALUE;
    long lastNanos = Long.MIN_VALUE;
    long event;
    String directory;

    Episode(String directory) {
      this.directory = directory;
    }

    boolean hasEnded(long nowNanos) {
      return files == 0
          || nowNanos - lastNanos > (files < MIN_FILES ? MAX_GAP : RETENTION).toNanos();
    }
  }

  RewriteDetector(int namespace) {
    this.namespace = namespace;
  }

  /// Examines a bounded number of new events, and returns whether more are waiting.
  boolean step(StateReader state, long nowNanos) {
    FeedRetention.Bounds bounds = FeedRetention.Bounds.of(state, namespace);
    if (position < bounds.trimmed()) {
      position = bounds.lastBefore(state, namespace, nowNanos - RETENTION.toNanos());
    }
    long end = Math.min(bounds.last(), position + EVENTS_PER_STEP);
    Step step = new Step(new StoredContent(state, namespace));
    while (position < end) {
      List<FeedBatch> batches = state.scan(FeedBatch.after(namespace, position), BATCHES_PER_SCAN);
      if (batches.isEmpty()) {
        throw new IllegalStateException("missing change feed event " + (position + 1));
      }
      for (FeedBatch batch : batches) {
        // What is read late is grouped as if it had been read at once.
        if (batch.timeNanos() - expiredNanos > EXPIRY_INTERVAL.toNanos()) {
          step.examine();
          step = new Step(step.content);
          expire(batch.timeNanos());
        }
        step.read(batch);
        position = batch.last();
      }
    }
    step.examine();
    boolean more = position < bounds.last();
    expire(more ? expiredNanos : nowNanos);
    return more;
  }

  private void expire(long nowNanos) {
    expiredNanos = nowNanos;
    while (traces.size() > MAX_TRACES
        || (!traces.isEmpty()
            && nowNanos - traces.firstEntry().getValue().lastNanos > MAX_GAP.toNanos())) {
      traces.pollFirstEntry();
    }
    if (episodes.values().removeIf(it -> it.hasEnded(nowNanos))) {
      encrypted.values().removeIf(it -> it.hasEnded(nowNanos));
    }
  }

  /// Returns the mass rewrites that have been neither undone nor forgotten.
  List<MassRewrite> alerts(Namespace row) {
    List<MassRewrite> alerts = new ArrayList<>();
    episodes.forEach((writer, it) -> {
      if (it.files >= MIN_FILES) {
        Instant since = Instant.EPOCH.plusNanos(it.sinceNanos);
        alerts.add(new MassRewrite(row, writer, it.files, it.directory, since, it.event));
      }
    });
    return alerts;
  }

  /// Returns empty for the changes of servers and of mirrors, whose other side reports them.
  private static Optional<Writer> writer(FeedBatch.Cause cause) {
    Author author = cause.author();
    return author.user().isEmpty() || cause.principal().startsWith(Role.MIRROR.label() + '/')
        ? Optional.empty()
        : Optional.of(new Writer(author, !cause.principal().endsWith('/' + author.user())));
  }

  private static List<String> paths(FeedBatch batch) {
    List<String> paths = new ArrayList<>();
    for (FeedBatch.Directory it : batch.directories()) {
      paths.add(it.parentIndex() < 0 ? "" : paths.get(it.parentIndex()) + '/' + it.name());
    }
    return paths;
  }

  /// The work on one view of the state.
  private final class Step {
    private final StoredContent content;
    private final Map<Writer, Set<FileTrace>> replaced = new LinkedHashMap<>();

    /// By writer and directory.
    private final Map<List<Object>, List<FileTrace>> created = new HashMap<>();

    private final Map<List<Object>, EncryptedCopies<FileTrace>> copies = new HashMap<>();

    Step(StoredContent content) {
      this.content = content;
    }

    void read(FeedBatch batch) {
      List<String> paths = paths(batch);
      Optional<FileTrace> displaced = Optional.empty();
      for (long number = Math.max(position + 1, batch.first()); number <= batch.last(); number++) {
        Event event = batch.event(number);
        InodeId file = event.subject().inode();
        if (event.subject().type() != FileType.REGULAR
            || event.kind() == FeedBatch.Kind.ATTRIBUTES) {
          displaced = Optional.empty();
          continue;
        }
        Episode episode = encrypted.get(file);
        if (episode != null && !content.isEncrypted(file)) {
          encrypted.remove(file);
          episode.files--;
        }
        Optional<FileTrace> trace =
            writer(event.cause())
                .filter(_ -> event.cause().undoes() == 0)
                .map(writer -> touch(new Key(writer, file)));
        if (trace.isPresent()) {
          trace.get().add(batch, number, paths.get(event.location().directory()));
          displaced.ifPresent(it -> it.successor = trace);
          if (!trace.get().replacedNanos.isEmpty()) {
            replaced
                .computeIfAbsent(trace.get().writer, _ -> new LinkedHashSet<>())
                .add(trace.get());
          }
        }
        displaced = trace.filter(_ -> event.replaced());
      }
    }

    private FileTrace touch(Key key) {
      FileTrace known = traces.get(key);
      FileTrace trace = known != null ? known : new FileTrace(key.writer(), key.inode());
      traces.putLast(key, trace);
      return trace;
    }

    void examine() {
      replaced.forEach((writer, files) -> {
        if (episodes.containsKey(writer)) {
          files.forEach(this::examine);
          return;
        }
        List<FileTrace> all = List.copyOf(files);
        int stride = all.size() > MAX_UNSAMPLED ? SAMPLE_STRIDE : 1;
        for (int i = 0; i < all.size() && !episodes.containsKey(writer); i += stride) {
          examine(all.get(i));
        }
        if (episodes.containsKey(writer)) {
          traces.values().stream()
              .filter(it -> it.writer.equals(writer) && !it.replacedNanos.isEmpty())
              .forEach(this::examine);
        }
      });
    }

    private void examine(FileTrace file) {
      if (file.counted || !(file.removed || content.isEncrypted(file.inode))) {
        return;
      }
      Inode original = content.lastPlain(file.inode, file.replacedNanos.firstKey()).orElse(null);
      Long replacedNanos = original == null ? null : file.replacedNanos.get(original.version());
      if (original == null || replacedNanos == null) {
        return;
      }
      long sinceNanos = Math.min(replacedNanos, file.suffixedNanos);
      if (!file.removed) {
        count(file, file.inode, sinceNanos);
        return;
      }
      file.successor
          .or(() -> copiesBeside(file).takeByName(file.name))
          .or(() -> copiesBeside(file).takeBySize(original.size()))
          .filter(copy -> content.isEncrypted(copy.inode))
          .ifPresent(copy -> count(file, copy.inode, Math.min(sinceNanos, copy.createdNanos)));
    }

    /// Returns the ciphertext that the writer of a file has created in its directory.
    private EncryptedCopies<FileTrace> copiesBeside(FileTrace file) {
      if (copies.isEmpty()) {
        traces.values().stream()
            .filter(it -> it.createdNanos != FileTrace.NEVER && !it.removed)
            .forEach(it -> created.computeIfAbsent(place(it), _ -> new ArrayList<>()).add(it));
      }
      return copies.computeIfAbsent(
          place(file),
          place -> {
            EncryptedCopies<FileTrace> found = new EncryptedCopies<>();
            for (FileTrace it : created.getOrDefault(place, List.of())) {
              it.encrypted = it.encrypted.or(() -> Optional.of(content.isEncrypted(it.inode)));
              if (it.encrypted.orElseThrow() && !encrypted.containsKey(it.inode)) {
                found.add(it.name, it.size, it);
              }
            }
            return found;
          });
    }

    private static List<Object> place(FileTrace file) {
      return List.of(file.writer, file.directory);
    }

    private void count(FileTrace file, InodeId ciphertext, long sinceNanos) {
      file.counted = true;
      Episode episode = episodes.computeIfAbsent(file.writer, _ -> new Episode(file.directory));
      if (encrypted.size() < MAX_ENCRYPTED && encrypted.putIfAbsent(ciphertext, episode) == null) {
        episode.files++;
      }
      episode.sinceNanos = Math.min(episode.sinceNanos, sinceNanos);
      episode.lastNanos = Math.max(episode.lastNanos, file.lastNanos);
      episode.event = file.lastEvent;
      while (!(file.directory + '/').startsWith(episode.directory + '/')) {
        episode.directory = episode.directory.substring(0, episode.directory.lastIndexOf('/'));
      }
    }
  }
}
