package io.skerry.fuse.ops;

import io.skerry.client.DirectoryListing;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Reply.DirectoryEntry;
import io.skerry.fuse.tree.Node;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// An open directory: a cursor over a listing that is fetched page by page. The kernel requests
/// entries again if they did not fit the application's buffer. They must be identical even after
/// concurrent deletes, so recent entries are buffered. Not thread-safe.
final class DirectoryHandle {
  private static final int DOT_ENTRIES = 2;

  /// Maximum number of entries per reply, all of which the kernel may request again.
  static final int MAX_REPLY_ENTRIES = 512;

  private static final int MAX_BUFFERED_ENTRIES = 2 * MAX_REPLY_ENTRIES;

  /// How long the page fetched by OPENDIR remains usable for the first READDIR.
  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// Lookups during a listing before its dentries are leased. Fewer do not justify delaying
  /// modifications.
  private static final int LOOKUPS_BEFORE_LEASE = 64;

  /// Entries fetched per cache refill. A refill costs about as much as a few dozen individual
  /// lookups.
  private static final int REFILL_ENTRIES = 2_000;

  private final RequestContext context;
  private final Node node;
  private final int handovers;
  private final LocalChangeCounter changes;
  private long fileChangesAtStart;
  private long dentryChangesAtStart;
  private int lookupsAtStart;
  private long refilledUntil;
  private long startNanos;
  private RewindableIterator<FileStatus> entries;
  private long position;
  private boolean started;

  /// Whether the caller lacks search permission, and so can see only names.
  private boolean namesOnly;

  DirectoryHandle(RequestContext context, Node node, LocalChangeCounter changes) {
    this.changes = changes;
    this.context = context;
    this.node = node;
    this.handovers = context.nodes().handovers();
    this.entries = new RewindableIterator<>(Collections.emptyIterator(), MAX_BUFFERED_ENTRIES);
  }

  boolean isFromFormerPrimary() {
    return handovers != context.nodes().handovers();
  }

  /// Fetches the first page. Fails if the caller may not list the directory.
  void startListing() throws SkerryException, FuseException {
    long fileChanges = changes.fileChanges();
    long dentryChanges = changes.dentryChanges(node.id());
    String path = context.nodes().path(node);
    DirectoryListing listing;
    try {
      listing = context.files().list(path);
      namesOnly = false;
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      listing = context.files().listNames(path);
      namesOnly = true;
    }
    entries = new RewindableIterator<>(listing.iterator(), MAX_BUFFERED_ENTRIES);
    position = 0;
    started = true;
    fileChangesAtStart = fileChanges;
    dentryChangesAtStart = dentryChanges;
    refilledUntil = 0;
    lookupsAtStart = node.childLookups();
    startNanos = System.nanoTime();
  }

  /// Seeks to an offset. Rewinding to 0, or beyond the buffered entries, starts a new listing.
  void seek(long offset) throws SkerryException, FuseException {
    if (!started) {
      startListing();
    } else if (offset == 0 && position == 0) {
      refresh();
    }
    if (offset < position) {
      if (offset > 0 && entries.rewindTo(Math.max(0, offset - DOT_ENTRIES))) {
        position = offset;
      } else {
        startListing();
      }
    }
    while (position < offset && hasNext()) {
      next();
    }
  }

  /// Refetches a stale first page. The kernel does not report a `rewinddir` that precedes the first
  /// read.
  private void refresh() throws SkerryException, FuseException {
    if (changes.dentryChanges(node.id()) == dentryChangesAtStart
        && System.nanoTime() - startNanos < FRESH_NANOS) {
      return;
    }
    try {
      startListing();
    } catch (SkerryException e) {
      // an open directory stays readable after chmod
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
    }
  }

  /// Returns whether entries are being looked up during the listing (as by `ls -l`) and this mount
  /// has not added or removed any.
  boolean isStatScan() {
    return position > DOT_ENTRIES
        && node.childLookups() - lookupsAtStart >= LOOKUPS_BEFORE_LEASE
        && changes.dentryChanges(node.id()) == dentryChangesAtStart;
  }

  /// Reloads the next entries into the metadata cache to avoid one request per entry. They are
  /// missing if their page arrived before the delegation or they were evicted.
  void refill() throws SkerryException, FuseException {
    FileStatus next = peek();
    if (next == null || namesOnly || position < refilledUntil) {
      return;
    }
    CachedFiles cache = CachedFiles.of(context.files());
    if (cache.cachedStatus(context.nodes().path(node, next.name())).isEmpty()) {
      refilledUntil = Long.MAX_VALUE; // do not retry after a failure, which may be slow
      cache.prefetchListing(context.nodes().path(node), next.name(), REFILL_ENTRIES);
      refilledUntil = position + REFILL_ENTRIES;
    }
  }

  long position() {
    return position;
  }

  boolean hasNext() throws SkerryException {
    return position < DOT_ENTRIES || peek() != null;
  }

  private @Nullable FileStatus peek() throws SkerryException {
    try {
      return entries.peek();
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof SkerryException failure) {
        throw failure;
      }
      throw e;
    }
  }

  void next() {
    if (position >= DOT_ENTRIES) {
      entries.next();
    }
    position++;
  }

  /// Returns the status of the current entry. Null for "." and "..", in a names-only listing, and
  /// if the status might overwrite a newer local change in the kernel's cache.
  @Nullable FileStatus status() {
    return position < DOT_ENTRIES || namesOnly || changes.fileChanges() != fileChangesAtStart
        ? null
        : entries.peek();
  }

  /// Returns the current entry, of which only the name, inode and type are reliable. Empty for "."
  /// and "..".
  Optional<FileStatus> listedStatus() {
    return position < DOT_ENTRIES ? Optional.empty() : Optional.ofNullable(entries.peek());
  }

  DirectoryEntry entry() {
    FileStatus status = listedStatus().orElse(null);
    if (status == null) {
      // The mount root is its own parent, as in a local file system.
      Node target = position == 0 ? node : context.nodes().parent(node).orElse(node);
      int type = Modes.entryType(FileType.DIRECTORY);
      return new DirectoryEntry(target.inode(), position == 0 ? "." : "..", type);
    }
    return new DirectoryEntry(status.inode(), status.name(), Modes.entryType(status.type()));
  }
}
