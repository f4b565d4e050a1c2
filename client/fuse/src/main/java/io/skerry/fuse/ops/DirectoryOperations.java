package io.skerry.fuse.ops;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.prefetch.Prefetcher;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.protocol.Reply.DirectoryEntry;
import io.skerry.fuse.tree.Node;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Handles OPENDIR, READDIR, READDIRPLUS and RELEASEDIR. A directory offset is the number of
/// preceding entries; rewinding to 0 starts a new listing.
final class DirectoryOperations {
  /// Entry limit for the first reply, which reveals whether the application stats the entries, and
  /// for leased replies, which it must consume before the lease expires.
  private static final int FEW = 128;

  private final Map<Long, DirectoryHandle> listings = new ConcurrentHashMap<>();
  private final AtomicLong lastHandle = new AtomicLong();
  private final LocalChangeCounter changes;
  private final Prefetcher ahead;
  private final KernelDentryLeases lent;
  private final FailureLog failures;

  DirectoryOperations(
      LocalChangeCounter changes, Prefetcher ahead, KernelDentryLeases lent, FailureLog failures) {
    this.failures = failures;
    this.lent = lent;
    this.changes = changes;
    this.ahead = ahead;
  }

  void open(RequestContext surface, Node node, Reply reply) throws SkerryException, FuseException {
    ahead.opens(surface.files(), node);
    DirectoryHandle listing = new DirectoryHandle(surface, node, changes);
    listing.begin();
    long number = lastHandle.incrementAndGet();
    listings.put(number, listing);
    reply.opened(number, 0);
  }

  void read(
      RequestContext surface, Node node, Operation.ReadDirectory read, int thread, Reply reply)
      throws SkerryException, FuseException {
    DirectoryHandle listing = listings.get(read.handle());
    if (listing == null) {
      throw new FuseException(Errno.EBADF);
    }
    synchronized (listing) {
      listing.goTo(read.offset());
      if (read.offset() == 0) {
        ahead.listing(surface.files(), node);
      }
      boolean lookedAt = !reply.mayBeStale() && listing.lookedAt();
      if (lookedAt && listing.hasNext()) {
        refill(listing);
      }
      // READDIRPLUS is not negotiated in multi-user mode.
      boolean lends = lookedAt && read.plus();
      ReaddirPlusReply entries = new ReaddirPlusReply(surface, node, read.size());
      int most = lends || read.offset() == 0 ? FEW : DirectoryHandle.MAX_GIVEN;
      for (int given = 0; given < most && listing.hasNext(); given++) {
        if (!(lends ? entries.add(listing) : write(surface, node, listing, read, reply))) {
          break;
        }
        listing.named().ifPresent(entry -> ahead.listed(surface.files(), node, entry));
        listing.next();
      }
      entries.write(lent, thread, reply);
    }
  }

  private void refill(DirectoryHandle listing) throws FuseException {
    try {
      listing.refill();
    } catch (SkerryException e) {
      failures.passedOver("cannot prefetch directory entries, falling back to individual lookups", e);
    }
  }

  /// @return false if the entry does not fit in the reply
  private boolean write(
      RequestContext surface,
      Node node,
      DirectoryHandle listing,
      Operation.ReadDirectory read,
      Reply reply) {
    if (read.plus() && !reply.hasRoomForNode(read.size())) {
      return false;
    }
    DirectoryEntry entry = listing.entry();
    if (read.plus()) {
      FileStatus status = listing.status();
      if (status == null || !reply.mayBeStale()) {
        reply.noNode();
      } else {
        surface.entry(node, entry.name(), status, reply);
      }
    }
    return reply.directoryEntry(entry, listing.position() + 1, read.size());
  }

  void release(Operation.ReleaseDirectory release) throws FuseException {
    if (listings.remove(release.handle()) == null) {
      throw new FuseException(Errno.EBADF);
    }
  }
}
