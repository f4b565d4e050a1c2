package io.skerry.transfer;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.store.Audience;
import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Creation;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.Losses;
import io.skerry.transfer.store.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// The state that the threads of one [Transfer] share.
final class TransferContext {
  /// Errors that would recur for every remaining entry.
  private static final Set<ErrorCode> FATAL =
      EnumSet.of(
          ErrorCode.UNAVAILABLE,
          ErrorCode.NO_SPACE,
          ErrorCode.NOT_ENOUGH_REPLICAS,
          ErrorCode.UNAUTHENTICATED,
          ErrorCode.SUSPENDED,
          ErrorCode.INCOMPATIBLE_VERSION,
          ErrorCode.WRONG_CLUSTER);

  final Store from;
  final Store to;
  final boolean sameStore;
  final TransferSettings settings;
  final TransferListener listener;
  final Losses losses = new ReportedLosses();
  final AttributeMapper attributes;
  final ContentCopier contents;
  final Scheduler scheduler;
  final HardLinkTable hardLinks = new HardLinkTable();

  private final Scheduler.Batcher<QueuedOpen> opens;
  private final Scheduler.Batcher<QueuedCreation> creations;
  private final Scheduler.Batcher<QueuedUpdate> updates;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final Map<String, Audience> audiences = new HashMap<>();
  private final Map<List<String>, Boolean> exits = new HashMap<>();

  private record QueuedOpen(Entry file, Consumer<Content.Opening> callback) {}

  private record QueuedCreation(Creation creation, Consumer<Entry.Lookup> callback) {}

  private record QueuedUpdate(Store.Update update, Runnable callback) {}

  TransferContext(Store from, Store to, TransferSettings settings, TransferListener listener) {
    this.from = from;
    this.to = to;
    this.sameStore = from.equals(to);
    this.settings = settings;
    this.listener = listener;
    attributes = new AttributeMapper(from, to, settings);
    contents = new ContentCopier(listener, stopped::get);
    scheduler = new Scheduler(settings.parallelism(), this::abort);
    opens = scheduler.batcher(from.batchSize(), this::openAll);
    creations = scheduler.batcher(to.batchSize(), this::createAll);
    updates = scheduler.batcher(to.batchSize(), this::updateAll);
  }

  /// Returns the audience of a target directory, which many operands tend to have in common.
  Audience audience(String directory) throws IOException {
    synchronized (audiences) {
      Audience audience = audiences.get(directory);
      if (audience == null) {
        audience = to.audience(directory);
        audiences.put(directory, audience);
      }
      return audience;
    }
  }

  /// Returns whether a copy from one directory to another leaves a private directory of a share.
  boolean leavesPrivateDirectory(String source, String target) throws IOException {
    synchronized (exits) {
      Boolean leaves = exits.get(List.of(source, target));
      if (leaves == null) {
        leaves =
            to.supportsShares()
                && !(sameStore && source.equals(target))
                && from.isWithheldFromShare(source)
                && !to.isWithheldFromShare(target);
        exits.put(List.of(source, target), leaves);
      }
      return leaves;
    }
  }

  /// Passes a regular file to `callback`; a small one after opening it with the next batch.
  void open(Entry file, Consumer<Content.Opening> callback) {
    if (from.batchSize() == 1 || file.size() > ContentCopier.MAX_SMALL_BYTES) {
      callback.accept(file::open);
    } else {
      opens.add(new QueuedOpen(file, callback), file.size());
    }
  }

  /// Each file gets a task, so that the reads overlap. These run before any that opens more files.
  private void openAll(List<QueuedOpen> batch) {
    if (!isStopped()) {
      Iterator<Content.Opening> results =
          from.openAll(batch.stream().map(QueuedOpen::file).toList()).iterator();
      scheduler.submit(batch.stream().map(queued -> task(queued, results.next())).toList());
    }
  }

  private static Runnable task(QueuedOpen queued, Content.Opening opening) {
    return () -> {
      try (opening) {
        queued.callback().accept(opening);
      }
    };
  }

  /// Creates an entry with the next batch and passes the result to `callback`.
  void create(Creation creation, Consumer<Entry.Lookup> callback) {
    long bytes = creation.body() instanceof Creation.Regular file ? file.data().limit() : 0;
    for (byte[] value : creation.attributes().xattrs().values()) {
      bytes += value.length;
    }
    creations.add(new QueuedCreation(creation, callback), bytes);
  }

  private void createAll(List<QueuedCreation> batch) {
    if (!isStopped()) {
      Iterator<Entry.Lookup> results =
          to.createAll(batch.stream().map(QueuedCreation::creation).toList(), losses).iterator();
      batch.forEach(queued -> queued.callback().accept(results.next()));
    }
  }

  /// Sets attributes with the next batch and then runs `callback`, even after a failure.
  void update(Store.Update update, Runnable callback) {
    updates.add(new QueuedUpdate(update, callback), 0);
  }

  private void updateAll(List<QueuedUpdate> batch) {
    if (!isStopped()) {
      to.updateAll(batch.stream().map(QueuedUpdate::update).toList(), losses);
      batch.forEach(queued -> queued.callback().run());
    }
  }

  /// Counts each loss as a failure, and warns once of what the target does not support.
  private final class ReportedLosses implements Losses {
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    @Override
    public void report(String message) {
      reportLoss(message);
    }

    @Override
    public void reportUnsupported(String message) {
      if (warned.add(message)) {
        listener.warned(message);
      }
    }
  }

  void reportLoss(String message) {
    report(new IOException(message));
  }

  /// Reports the failure of one entry. Failures after a stop are its consequences and are dropped.
  void report(Exception failure) {
    Throwable cause =
        failure instanceof UncheckedIOException
            ? Objects.requireNonNull(failure.getCause())
            : failure;
    if (cause instanceof SkerryException remote && FATAL.contains(remote.errorCode())) {
      abort(cause);
    } else if (!isStopped()) {
      listener.failed(cause);
    }
  }

  private void abort(Throwable failure) {
    if (!stopped.getAndSet(true)) {
      listener.failed(failure);
    }
  }

  void stop() {
    stopped.set(true);
  }

  boolean isStopped() {
    return stopped.get();
  }
}
