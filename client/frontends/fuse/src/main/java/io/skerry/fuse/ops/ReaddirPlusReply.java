package io.skerry.fuse.ops;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.tree.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Builds a READDIRPLUS reply whose dentries and attributes are leased to the kernel (ADR 0030).
/// Entries are collected before any is encoded, because collecting can fail and the last entry
/// carries the acknowledgement marker.
final class ReaddirPlusReply {
  private final RequestContext context;
  private final Node directory;
  private final int maxBytes;
  private final List<Item> items = new ArrayList<>();
  private int bytes;

  /// @param nextOffset directory offset of the following entry
  /// @param cached current status under this name, if covered by a delegation; the listing itself
  ///   may be arbitrarily old
  private record Item(
      Reply.DirectoryEntry entry, long nextOffset, Optional<CachedFiles.CachedStatus> cached) {}

  /// @param maxBytes size of the kernel's reply buffer
  ReaddirPlusReply(RequestContext context, Node directory, int maxBytes) {
    this.context = context;
    this.directory = directory;
    this.maxBytes = maxBytes;
  }

  /// Adds the listing's current entry, or returns false if it does not fit.
  boolean add(DirectoryHandle listing) throws SkerryException {
    Reply.DirectoryEntry entry = listing.entry();
    bytes += entry.bytesWithNode();
    if (bytes > maxBytes) {
      return false;
    }
    Optional<CachedFiles.CachedStatus> cached =
        CachedFiles.of(context.files()).cachedStatus(context.nodes().path(directory, entry.name()));
    items.add(new Item(entry, listing.position() + 1, cached));
    return true;
  }

  /// Excludes hard-linked files, because a file is accessed by its most recently looked-up name,
  /// and open files, whose pages may need invalidating before the kernel receives a new size.
  private boolean isLeasable(CachedFiles.CachedStatus file) {
    FileStatus status = file.leased().status();
    return (status.isDirectory() || status.links() == 1)
        && context.nodes().findByInode(status.inode()).flatMap(context.openFiles()::find).isEmpty();
  }

  void write(KernelDentryLeases dentryLeases, int thread, Reply reply) {
    if (items.isEmpty()) {
      return;
    }
    Item last = items.removeLast();
    List<KernelDentryLeases.Dentry> dentries = new ArrayList<>();
    long startNanos = System.nanoTime();
    long remainingNanos = Long.MAX_VALUE;
    for (Item item : items) {
      if (item.cached().filter(this::isLeasable).isPresent()) {
        CachedFiles.CachedStatus file = item.cached().get();
        String name = item.entry().name();
        Node node = context.registerLookup(directory, name, file.leased());
        reply.leasedEntry(node.id(), context.attributes(node, file.leased().status()));
        dentries.add(
            new KernelDentryLeases.Dentry(directory.id(), name, node, file.invalidationKeys()));
        remainingNanos = Math.min(remainingNanos, file.leased().untilNanos() - startNanos);
      } else {
        reply.noNode();
      }
      reply.directoryEntry(item.entry(), item.nextOffset(), maxBytes);
    }
    Optional<KernelDentryLeases.AckMarker> marker = dentryLeases.grantForListing(thread, dentries);
    if (marker.isPresent()) {
      reply.cacheDentries(
          KernelDentryLeases.LEASE_DURATION, startNanos + remainingNanos, marker.get().sent());
      reply.ackMarker(marker.get().id());
    } else {
      reply.noNode();
    }
    reply.directoryEntry(last.entry(), last.nextOffset(), maxBytes);
  }
}
