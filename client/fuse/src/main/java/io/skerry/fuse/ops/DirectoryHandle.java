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
  private static final int DOTS = 2;

  /// Maximum number of entries per reply, all of which the kernel may request again.
  static final int MAX_GIVEN = 512;

  private static final int MAX_KEPT = 2 * MAX_GIVEN;

  /// How long the page fetched by OPENDIR remains usable for the first READDIR.
  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// Lookups during a listing before its dentries are leased. Fewer do not justify delaying
  /// modifications.
  private static final int SEARCHES_BEFORE_LOAN = 64;

  /// Entries fetched per cache refill. A refill costs about as much as a few dozen individual
  /// lookups.
  private static final int REFILLED = 2_000;

  private final RequestContext surface;
  private final Node node;
  private final LocalChangeCounter changes;
  private long filesBefore;
  private long namesBefore;
  private int searchesBefore;
  private long refilledUntil;
  private long begunNanos;
  private RewindableIterator<FileStatus> entries;
  private long position;

  /// Whether the caller lacks search permission, and so can see only names.
  private boolean namesOnly;

  DirectoryHandle(RequestContext surface, Node node, LocalChangeCounter changes) {
    this.changes = changes;
    this.surface = surface;
    this.node = node;
    this.entries = new RewindableIterator<>(Collections.emptyIterator(), MAX_KEPT);
  }

  /// Fetches the first page. Fails if the caller may not list the directory.
  void begin() throws SkerryException, FuseException {
    long files = changes.ofFiles();
    long names = changes.ofNames(node.id());
    String path = surface.nodes().path(node);
    DirectoryListing listing;
    try {
      listing = surface.files().list(path);
      namesOnly = false;
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      listing = surface.files().listNames(path);
      namesOnly = true;
    }
    entries = new RewindableIterator<>(listing.iterator(), MAX_KEPT);
    position = 0;
    filesBefore = files;
    namesBefore = names;
    refilledUntil = 0;
    searchesBefore = node.searches();
    begunNanos = System.nanoTime();
  }

  /// Seeks to an offset. Rewinding to 0, or beyond the buffered entries, starts a new listing.
  void goTo(long wanted) throws SkerryException, FuseException {
    if (wanted == 0 && position == 0) {
      refresh();
    }
    if (wanted < position) {
      if (wanted > 0 && entries.backTo(Math.max(0, wanted - DOTS))) {
        position = wanted;
      } else {
        begin();
      }
    }
    while (position < wanted && hasNext()) {
      next();
    }
  }

  /// Refetches a stale first page. The kernel does not report a `rewinddir` that precedes the first
  /// read.
  private void refresh() throws SkerryException, FuseException {
    if (changes.ofNames(node.id()) == namesBefore && System.nanoTime() - begunNanos < FRESH_NANOS) {
      return;
    }
    try {
      begin();
    } catch (SkerryException e) {
      // an open directory stays readable after chmod
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED) { 
        throw e;
      }
    }
  }

  /// Returns whether entries are being looked up during the listing (as by `ls -l`) and this mount
  /// has not added or removed any.
  boolean lookedAt() {
    return position > DOTS
        && node.searches() - searchesBefore >= SEARCHES_BEFORE_LOAN
        && changes.ofNames(node.id()) == namesBefore;
  }

  /// Reloads the next entries into the metadata cache to avoid one request per entry. They are
  /// missing if their page arrived before the delegation or they were evicted.
  void refill() throws SkerryException, FuseException {
    FileStatus next = present();
    if (next == null || namesOnly || position < refilledUntil) {
      return;
    }
    CachedFiles kept = CachedFiles.of(surface.files());
    if (kept.stat(surface.nodes().path(node, next.name())).isEmpty()) {
      refilledUntil = Long.MAX_VALUE; // do not retry after a failure, which may be slow
      kept.listAhead(surface.nodes().path(node), next.name(), REFILLED);
      refilledUntil = position + REFILLED;
    }
  }

  long position() {
    return position;
  }

  boolean hasNext() throws SkerryException {
    return position < DOTS || present() != null;
  }

  private @Nullable FileStatus present() throws SkerryException {
    try {
      return entries.present();
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof SkerryException failure) {
        throw failure;
      }
      throw e;
    }
  }

  void next() {
    if (position >= DOTS) {
      entries.next();
    }
    position++;
  }

  /// Returns the status of the current entry. Null for "." and "..", in a names-only listing, and
  /// if the status might overwrite a newer local change in the kernel's cache.
  @Nullable FileStatus status() {
    return position < DOTS || namesOnly || changes.ofFiles() != filesBefore
        ? null
        : entries.present();
  }

  /// Returns the current entry, of which only the name, inode and type are reliable. Empty for "."
  /// and "..".
  Optional<FileStatus> named() {
    return position < DOTS ? Optional.empty() : Optional.ofNullable(entries.present());
  }

  DirectoryEntry entry() {
    FileStatus status = named().orElse(null);
    if (status == null) {
      // The mount root is its own parent, as in a local file system.
      Node meant = position == 0 ? node : surface.nodes().parent(node).orElse(node);
      int type = Modes.entryType(FileType.DIRECTORY);
      return new DirectoryEntry(meant.inode(), position == 0 ? "." : "..", type);
    }
    return new DirectoryEntry(status.inode(), status.name(), Modes.entryType(status.type()));
  }
}
