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
  private static final int SMALL_REPLY_ENTRIES = 128;

  private final Map<Long, DirectoryHandle> listings = new ConcurrentHashMap<>();
  private final AtomicLong lastHandle = new AtomicLong();
  private final LocalChangeCounter changes;
  private final Prefetcher prefetcher;
  private final KernelDentryLeases dentryLeases;
  private final FailureLog failures;

  DirectoryOperations(
      LocalChangeCounter changes,
      Prefetcher prefetcher,
      KernelDentryLeases dentryLeases,
      FailureLog failures) {
    this.failures = failures;
    this.dentryLeases = dentryLeases;
    this.changes = changes;
    this.prefetcher = prefetcher;
  }

  void open(RequestContext context, Node node, Reply reply) throws SkerryException, FuseException {
    prefetcher.beforeOpen(context.files(), node);
    DirectoryHandle listing = new DirectoryHandle(context, node, changes);
    listing.startListing();
    replyOpened(listing, reply);
  }

  /// Opens a directory that the caller is known to be allowed to read. The first read lists it.
  void openLazily(RequestContext context, Node node, Reply reply) {
    replyOpened(new DirectoryHandle(context, node, changes), reply);
  }

  private void replyOpened(DirectoryHandle listing, Reply reply) {
    long handleId = lastHandle.incrementAndGet();
    listings.put(handleId, listing);
    reply.opened(handleId, 0);
  }

  void read(
      RequestContext context, Node node, Operation.ReadDirectory read, int thread, Reply reply)
      throws SkerryException, FuseException {
    DirectoryHandle listing = listings.get(read.handle());
    if (listing == null) {
      throw new FuseException(Errno.EBADF);
    }
    if (listing.isFromFormerPrimary()) {
      if (read.offset() != 0) {
        throw new FuseException(Errno.ESTALE);
      }
      listing = new DirectoryHandle(context, node, changes);
      listings.put(read.handle(), listing);
    }
    synchronized (listing) {
      listing.seek(read.offset());
      if (read.offset() == 0) {
        prefetcher.onListingStart(context.files(), node);
      }
      boolean statScan = !reply.mayBeStale() && listing.isStatScan();
      if (statScan && listing.hasNext()) {
        refill(listing);
      }
      // READDIRPLUS is not negotiated in multi-user mode.
      boolean leaseEntries = statScan && read.plus();
      ReaddirPlusReply entries = new ReaddirPlusReply(context, node, read.size());
      int limit =
          leaseEntries || read.offset() == 0
              ? SMALL_REPLY_ENTRIES
              : DirectoryHandle.MAX_REPLY_ENTRIES;
      for (int count = 0; count < limit && listing.hasNext(); count++) {
        if (!(leaseEntries ? entries.add(listing) : write(context, node, listing, read, reply))) {
          break;
        }
        listing
            .listedStatus()
            .ifPresent(entry -> prefetcher.onEntryListed(context.files(), node, entry));
        listing.next();
      }
      entries.write(dentryLeases, thread, reply);
    }
  }

  private void refill(DirectoryHandle listing) throws FuseException {
    try {
      listing.refill();
    } catch (SkerryException e) {
      failures.logIgnored(
          "cannot prefetch directory entries, falling back to individual lookups", e);
    }
  }

  /// @return false if the entry does not fit in the reply
  private boolean write(
      RequestContext context,
      Node node,
      DirectoryHandle listing,
      Operation.ReadDirectory read,
      Reply reply) {
    if (read.plus() && !reply.canFitPlusEntry(read.size())) {
      return false;
    }
    DirectoryEntry entry = listing.entry();
    if (read.plus()) {
      FileStatus status = listing.status();
      if (status == null || !reply.mayBeStale()) {
        reply.noNode();
      } else {
        context.replyEntry(node, entry.name(), status, reply);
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
