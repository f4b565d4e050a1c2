package io.skerry.fuse.ops;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.tree.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Builds a READDIRPLUS reply whose dentries and attributes are leased to the kernel (ADR 0147).
/// Entries are collected before any is encoded, because collecting can fail and the last entry
/// carries the acknowledgement marker.
final class ReaddirPlusReply {
  private final RequestContext surface;
  private final Node directory;
  private final int room;
  private final List<Item> items = new ArrayList<>();
  private int bytes;

  /// @param nextOffset directory offset of the following entry
  /// @param cached current status under this name, if covered by a delegation; the listing itself
  ///   may be arbitrarily old
  private record Item(
      Reply.DirectoryEntry entry, long next, Optional<CachedFiles.Remembered> now) {}

  /// @param maxBytes size of the kernel's reply buffer
  ReaddirPlusReply(RequestContext surface, Node directory, int room) {
    this.surface = surface;
    this.directory = directory;
    this.room = room;
  }

  /// Adds the listing's current entry, or returns false if it does not fit.
  boolean add(DirectoryHandle listing) throws SkerryException {
    Reply.DirectoryEntry entry = listing.entry();
    bytes += entry.bytesWithNode();
    if (bytes > room) {
      return false;
    }
    Optional<CachedFiles.Remembered> now =
        CachedFiles.of(surface.files()).stat(surface.nodes().path(directory, entry.name()));
    items.add(new Item(entry, listing.position() + 1, now));
    return true;
  }

  /// Excludes hard-linked files, because a file is accessed by its most recently looked-up name,
  /// and open files, whose pages may need invalidating before the kernel receives a new size.
  private boolean lendable(CachedFiles.Remembered file) {
    FileStatus status = file.kept().status();
    return (status.isDirectory() || status.links() == 1)
        && surface.nodes().ofInode(status.inode()).flatMap(surface.opened()::of).isEmpty();
  }

  void write(KernelDentryLeases lent, int thread, Reply reply) {
    if (items.isEmpty()) {
      return;
    }
    Item last = items.removeLast();
    List<KernelDentryLeases.Name> names = new ArrayList<>();
    long began = System.nanoTime();
    long left = Long.MAX_VALUE;
    for (Item item : items) {
      if (item.now().filter(this::lendable).isPresent()) {
        CachedFiles.Remembered file = item.now().get();
        String name = item.entry().name();
        Node node = surface.found(directory, name, file.kept());
        reply.listed(node.id(), surface.attributes(node, file.kept().status()));
        names.add(new KernelDentryLeases.Name(directory.id(), name, node, file.marks()));
        left = Math.min(left, file.kept().untilNanos() - began);
      } else {
        reply.noNode();
      }
      reply.directoryEntry(item.entry(), item.next(), room);
    }
    Optional<KernelDentryLeases.Receipt> receipt = lent.lendListed(thread, names);
    if (receipt.isPresent()) {
      reply.keepNames(KernelDentryLeases.TIME, began + left, receipt.get().sent());
      reply.receipt(receipt.get().number());
    } else {
      reply.noNode();
    }
    reply.directoryEntry(last.entry(), last.next(), room);
  }
}
