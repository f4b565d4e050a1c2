package io.skerry.client.internal.write;

import io.skerry.client.CreateOptions;
import io.skerry.client.CreateOutcome;
import io.skerry.client.FileEditor;
import io.skerry.client.FileLocks;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.ContentCalls;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.time.Backoff;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.client.spi.WriteDelegation;
import io.skerry.proto.rpc.CreateDirectoryRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.ReserveInodesReply;
import io.skerry.proto.rpc.ReserveInodesRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Implements [WriteDelegation].
public final class RemoteWriteDelegation implements WriteDelegation {
  /// Ranges start small, because a short-lived delegation wastes most of its IDs.
  private static final int FIRST_RANGE = 256;

  private static final int RANGE_GROWTH = 4;
  private static final int MAX_RANGE = 65_536;

  private final DataContext data;
  private final MetadataCalls calls;
  private final FileLocks locks;
  private final RemotePath root;
  private final long id;
  private final Holder holder;
  private final WriteDelegationLease lease;
  private int rangeSize = FIRST_RANGE;
  private long nextInode;
  private long rangeEnd;

  /// Acquires a delegation; see [WriteDelegation.Source#acquire].
  public RemoteWriteDelegation(
      DataContext data, MetadataCalls calls, FileLocks locks, String path, Runnable onRecall)
      throws SkerryException {
    this.data = data;
    this.calls = calls;
    this.locks = locks;
    root = new RemotePath(RemotePath.parseInNamespace(path).namespace(), List.of());
    long sentNanos = SuspendAwareClock.nanos();
    ReserveInodesReply grant = reserve(0, FIRST_RANGE);
    id = grant.getDelegation().getId();
    Set<Integer> groups = new HashSet<>(grant.getGroupsList());
    groups.add(grant.getGid());
    holder = new Holder(grant.getUid(), grant.getGid(), Set.copyOf(groups), grant.getSuperuser());
    lease = new WriteDelegationLease(calls.router(), root.namespace(), grant, onRecall);
    lease.start(sentNanos, grant.getValidMillis());
  }

  private synchronized ReserveInodesReply reserve(long delegation, int count)
      throws SkerryException {
    var request = ReserveInodesRequest.newBuilder().setNamespace(root.namespace()).setCount(count);
    ReserveInodesReply reply =
        calls.mutate(
            root,
            NamespaceServiceGrpc.getReserveInodesMethod(),
            it -> request.setId(it.toBuilder().setWriteDelegation(delegation)).build());
    rangeSize = count;
    nextInode = reply.getFirstInode();
    rangeEnd = nextInode + count;
    return reply;
  }

  @Override
  public Holder holder() {
    return holder;
  }

  @Override
  public boolean isValid() {
    return lease.isValid();
  }

  @Override
  public synchronized long reserveInode() throws SkerryException {
    if (nextInode == rangeEnd) {
      reserve(id, Math.min(MAX_RANGE, rangeSize * RANGE_GROWTH));
    }
    return nextInode++;
  }

  @Override
  public FileStatus createDirectory(String path, int mode, int umask) throws SkerryException {
    RemotePath directory = RemotePath.parseBelowRoot(path);
    var request =
        CreateDirectoryRequest.newBuilder()
            .setDirectory(directory.reference())
            .setMode(mode)
            .setUmask(umask)
            .setInode(reserveInode());
    return calls.mutateToStatus(
        directory,
        NamespaceServiceGrpc.getCreateDirectoryMethod(),
        it -> request.setId(it.toBuilder().setWriteDelegation(id)).build());
  }

  @Override
  public List<CreateOutcome> commit(List<Change> changes) {
    MetadataCalls flushing = calls.flushing(id);
    return FileBatch.commit(
        data.with(data.calls().with(flushing)), flushing, List.copyOf(changes), this::shouldRetry);
  }

  @Override
  public FileEditor edit(String path) throws SkerryException {
    RemotePath file = RemotePath.parseBelowRoot(path);
    ContentCalls opener = data.calls().with(calls.flushing(id));
    CreateOptions options =
        CreateOptions.defaults().updating().withoutCreating().withoutFollowing();
    Backoff backoff = new Backoff();
    while (true) {
      try {
        return new EditorHandle(ContentEditor.open(data, opener, file, options), locks);
      } catch (SkerryException e) {
        if (!e.errorCode().needsNewUpload() || !shouldRetry()) {
          throw e;
        }
        backoff.sleep(MetadataRouter.noDeadline());
      }
    }
  }

  private boolean shouldRetry() {
    return !lease.isEnded() && !Thread.currentThread().isInterrupted();
  }

  @Override
  public void close() {
    lease.close();
  }
}
