package io.skerry.transfer;

import io.skerry.client.Restrictions;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.Store;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;

/// Copies files and directory trees from one store to another, with the fidelity of `rsync -aHAXS`.
///
/// Each file appears under its name complete or not at all. A failure is reported to the listener
/// and affects only its entry, unless the cluster is unavailable or full. Memory use depends on the
/// depth of a tree and its number of hard-linked files, but not otherwise on its size.
///
/// One thread calls [#copy], [#await] and [#close]; any thread may call [#cancel].
public final class Transfer implements Closeable {
  private final TransferContext context;

  /// Creates a transfer. Pass the same object twice to copy within one store.
  public Transfer(Store from, Store to, TransferSettings settings, TransferListener listener) {
    context = new TransferContext(from, to, settings, listener);
  }

  /// Starts to copy an entry, and everything below it, to exactly `target`. A directory is merged
  /// into an existing one. Symbolic links are not followed on either side. Copies run concurrently,
  /// so call [#await] between two whose targets overlap.
  public void copy(Entry source, Location target) {
    context.scheduler.submit(List.of(EntryCopy.root(context, source, target)));
  }

  /// Like [#copy] for a directory, but does not change the attributes of `target` itself.
  public void copyContents(Entry source, Location target) {
    DirectoryCopy copy = new DirectoryCopy(context, source, target, Optional.empty(), "");
    copy.keepAttributes();
    context.scheduler.submit(List.of(copy));
  }

  /// Returns what a copy of an entry must withhold, with the IDs of the target store.
  public Restrictions restrictionsOf(Entry source) throws IOException {
    return context.attributes.restrictions(source.attributes(AttributeMapper.IGNORE));
  }

  /// Waits for all copies started so far.
  ///
  /// @throws InterruptedIOException if interrupted, which cancels the transfer
  public void await() throws InterruptedIOException {
    try {
      context.scheduler.awaitIdle();
    } catch (InterruptedException e) {
      cancel();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the transfer was interrupted");
    }
  }

  /// Stops copying, without waiting. Unfinished large files are kept for resuming.
  public void cancel() {
    context.stop();
  }

  /// Returns whether the transfer was cancelled or has stopped after a fatal error.
  public boolean isStopped() {
    return context.isStopped();
  }

  /// Waits like [#await] and releases the threads.
  @Override
  public void close() throws IOException {
    try (context.hardLinks) {
      await();
    } finally {
      context.scheduler.close();
    }
  }
}
