package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.fsck.CopyFindings;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.PackFormat;
import io.skerry.proto.types.PackRange;
import io.skerry.store.ObjectStore;
import io.skerry.store.ObjectSummary;
import io.skerry.store.StoreKeys;
import io.skerry.store.StoreRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks for `fsck --data` that the external stores have the packs of one metadata group that hold
/// the only readable copy of a chunk. An object is downloaded only if there is reason to doubt it.
/// Requests run in the background, so that a slow store does not delay a page. Not thread-safe.
final class PackProbe {
  private static final Logger LOG = LoggerFactory.getLogger(PackProbe.class);
  private static final int MAX_REQUESTS = 8;
  private static final long WAIT_MILLIS = 50;

  private final GroupReplica replica;
  private final StateReader view;
  private final Set<Integer> excludedNodes;
  private final StoreRegistry stores;
  private final CopyFindings findings;
  private final Semaphore requests = new Semaphore(MAX_REQUESTS);

  /// Keeps one object in memory at a time.
  private final Object downloadLock = new Object();

  private RowRange<Pack> remaining = Pack.all();

  PackProbe(
      GroupReplica replica,
      StateReader view,
      Set<Integer> excludedNodes,
      StoreRegistry stores,
      CopyFindings findings) {
    this.replica = replica;
    this.view = view;
    this.excludedNodes = excludedNodes;
    this.stores = stores;
    this.findings = findings;
  }

  /// Starts to check the next pack, or waits briefly. Returns whether all packs have been checked.
  boolean step() {
    List<Pack> next = view.scan(remaining, 1);
    if (next.isEmpty()) {
      return acquire(MAX_REQUESTS);
    }
    Pack pack = next.getFirst();
    List<Chunk> chunks = CopyFindings.dependentChunks(view, excludedNodes, pack);
    Optional<Namespace> namespace = view.get(Namespace.key(pack.namespace()));
    if (!chunks.isEmpty() && namespace.isPresent() && !findings.isUnavailable(pack.store())) {
      if (!acquire(1)) {
        return false;
      }
      int blockBytes = namespace.get().policy().blockBytes();
      Thread.ofVirtual().name("fsck-pack").start(() -> check(pack, chunks, blockBytes));
    }
    remaining = remaining.after(pack.key());
    return false;
  }

  private boolean acquire(int permits) {
    try {
      return requests.tryAcquire(permits, WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw RpcException.stopping();
    }
  }

  private void check(Pack pack, List<Chunk> chunks, int blockBytes) {
    try {
      ObjectStore store = stores.forReading(pack.store());
      String key = StoreKeys.pack(pack.id());
      Optional<ObjectSummary> object = store.stat(key);
      if (object.isEmpty()) {
        // The pack may have been rewritten and deleted since the view was opened.
        replica
            .readApplied(now -> now.get(pack.key()))
            .filter(Pack::isInUse)
            .ifPresent(findings::addMissing);
      } else if (pack.state() != Pack.State.STORED || !matches(object.get(), pack.content())) {
        synchronized (downloadLock) {
          checkEntries(pack, store.get(key), chunks, blockBytes);
        }
      }
    } catch (IOException | RuntimeException e) {
      LOG.atWarn().setCause(e).addKeyValue("pack", pack.id()).log("fsck cannot check a pack");
      findings.addUnavailable(pack.store());
    } finally {
      requests.release();
    }
  }

  private void checkEntries(Pack pack, byte[] object, List<Chunk> chunks, int blockBytes) {
    for (Chunk chunk : chunks) {
      PackRange range = chunk.copyIn(pack.store()).orElseThrow().range();
      if (range.end() > object.length
          || PackFormat.blocks(
                  ByteBuffer.wrap(object, range.offset(), range.length()),
                  chunk.id(),
                  chunk.length(),
                  blockBytes)
              .isEmpty()) {
        findings.addCorrupt(range);
      }
    }
  }

  private static boolean matches(ObjectSummary object, Pack.Content content) {
    return object.size() == content.bytes() && object.tag().equals(content.tag());
  }
}
