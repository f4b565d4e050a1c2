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

/// An open directory: where somebody is in its listing, which is fetched page by page. The kernel
/// asks again for entries for which a program had no room. They must be the same ones, whatever was
/// removed meanwhile, so the last are kept. For one thread at a time.
final class DirectoryHandle {
  private static final int DOTS = 2;

  /// Entries of one answer, all of which the kernel may ask for again.
  static final int MAX_GIVEN = 512;

  private static final int MAX_KEPT = 2 * MAX_GIVEN;

  /// For so long what was fetched when the directory was opened does for its first reading.
  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// Fewer are not worth that a change waits.
  private static final int SEARCHES_BEFORE_LOAN = 64;

  /// Fetching so many again takes as long as looking at some dozens one by one.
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

  /// Whether the caller may not search the directory.
  private boolean namesOnly;

  DirectoryHandle(RequestContext surface, Node node, LocalChangeCounter changes) {
    this.changes = changes;
    this.surface = surface;
    this.node = node;
    this.entries = new RewindableIterator<>(Collections.emptyIterator(), MAX_KEPT);
  }

  /// Fetches the first page; fails if the directory may not be listed.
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

  /// Goes to a place. The beginning is always a new listing, and so is what lies far back.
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

  /// The kernel does not tell when a directory is rewound that was not read yet.
  private void refresh() throws SkerryException, FuseException {
    if (changes.ofNames(node.id()) == namesBefore && System.nanoTime() - begunNanos < FRESH_NANOS) {
      return;
    }
    try {
      begin();
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED) { // who has opened it may read it
        throw e;
      }
    }
  }

  /// Whether entries are looked at while they are listed, and this mount changes none of their
  /// names.
  boolean lookedAt() {
    return position > DOTS
        && node.searches() - searchesBefore >= SEARCHES_BEFORE_LOAN
        && changes.ofNames(node.id()) == namesBefore;
  }

  /// Fetches the next entries again if the library would have to ask for each: their page has come
  /// before its lease, or has outlasted them in its memory.
  void refill() throws SkerryException, FuseException {
    FileStatus next = present();
    if (next == null || namesOnly || position < refilledUntil) {
      return;
    }
    CachedFiles kept = CachedFiles.of(surface.files());
    if (kept.stat(surface.nodes().path(node, next.name())).isEmpty()) {
      refilledUntil = Long.MAX_VALUE; // a failure may have taken long, and is not repeated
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

  /// What stands here; null for the two names that every directory has, where nothing but names is
  /// known, and where it might undo for the kernel what this mount has changed since.
  @Nullable FileStatus status() {
    return position < DOTS || namesOnly || changes.ofFiles() != filesBefore
        ? null
        : entries.present();
  }

  /// What stands here, good for name, number and type; empty for those two names.
  Optional<FileStatus> named() {
    return position < DOTS ? Optional.empty() : Optional.ofNullable(entries.present());
  }

  DirectoryEntry entry() {
    FileStatus status = named().orElse(null);
    if (status == null) {
      // The top of the mount is its own parent, as that of a disk is.
      Node meant = position == 0 ? node : surface.nodes().parent(node).orElse(node);
      int type = Modes.entryType(FileType.DIRECTORY);
      return new DirectoryEntry(meant.inode(), position == 0 ? "." : "..", type);
    }
    return new DirectoryEntry(status.inode(), status.name(), Modes.entryType(status.type()));
  }
}
