package io.skerry.client.internal.write;

import com.google.protobuf.ByteString;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.ContentCalls;
import io.skerry.client.internal.content.OpenFileLeaseRenewer;
import io.skerry.client.internal.content.WriteHandle;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.path.StartInode;
import io.skerry.proto.rpc.FileLeaseInfo;
import io.skerry.proto.rpc.WriteHandleReply;
import java.util.Optional;

/// A writer's open-file lease, which keeps the file alive even if it is unlinked.
final class WriteLease implements OpenFileLeaseRenewer.OpenFile {
  private final OpenFileLeaseRenewer renewer;
  private final RemotePath path;
  private final WriteHandle handle;
  private volatile ByteString leaseHandle;
  private volatile long inode;
  private volatile Optional<ContentWriter> writer = Optional.empty();
  private boolean released;

  /// The session that counted this writer; 0 if none.
  private long writerSession;

  private WriteLease(OpenFileLeaseRenewer renewer, RemotePath path, WriteHandle handle) {
    this.renewer = renewer;
    this.path = path;
    this.handle = handle;
    this.inode = handle.status().map(FileStatus::inode).orElse(0L);
    this.leaseHandle = handle.leaseHandle();
    this.writerSession = handle.writerSession();
  }

  /// Starts renewing the lease. Has no effect for a file that does not exist yet.
  static WriteLease begin(OpenFileLeaseRenewer renewer, RemotePath path, WriteHandle handle) {
    WriteLease lease = new WriteLease(renewer, path, handle);
    renewer.add(lease, handle.leaseMillis(), /* alreadyLeased= */ false);
    return lease;
  }

  /// Starts renewing the lease on a file that the writer's first commit has created.
  void beginCreated(WriteHandleReply reply) {
    inode = reply.getAttributes().getInode();
    leaseHandle = reply.getLeaseHandle();
    renewer.add(this, reply.getOpenFileLeaseMillis(), /* alreadyLeased= */ true);
  }

  @Override
  public RemotePath path() {
    return path;
  }

  void setWriter(ContentWriter owner) {
    writer = Optional.of(owner);
  }

  /// Returns the writer that holds this lease; empty while it is being opened.
  Optional<ContentWriter> writer() {
    return writer;
  }

  /// Returns a path that survives renames and unlinks while the file is open.
  RemotePath inodePath() {
    return path.from(new StartInode(inode(), handle()));
  }

  @Override
  public long inode() {
    return inode;
  }

  @Override
  public ByteString handle() {
    return leaseHandle;
  }

  @Override
  public long writeKey() {
    return handle.keyId();
  }

  @Override
  public void onRenewed(FileLeaseInfo state) {
    // The writer detects concurrent changes when it commits.
    if (!state.getRenewedHandle().isEmpty()) {
      leaseHandle = state.getRenewedHandle();
    }
  }

  /// Reopens the file with the caller's current permissions. The server does not count opens by the
  /// file's owner, so these lose write access when the owner changes.
  ///
  /// @return whether a rejected commit should be retried
  boolean reopen(ContentCalls calls) throws SkerryException {
    if (writerSession != 0 || handle().isEmpty()) {
      return false;
    }
    WriteHandle reopened =
        calls.openForWrite(inodePath(), CreateOptions.defaults().updating().withoutCreating());
    calls.recycleChunks(path, reopened.chunks());
    writerSession = reopened.writerSession();
    return true; // the commit verifies that the file still accepts this writer's key
  }

  /// Stops renewing the lease.
  ///
  /// @return whether this was the client's last handle on the file, so that the final commit can
  ///   release the lease
  boolean stopRenewing() {
    return inode == 0 || renewer.remove(this);
  }

  /// Releases the lease when no further commit will do so.
  void release() {
    if (!released && writerSession != 0) {
      renewer.unregisterWriter(this, writerSession);
    }
    released = true;
    if (renewer.remove(this)) {
      renewer.reportClosed(this);
    }
  }

  /// Returns a read handle for an unlinked file; empty if the file is still linked or the caller
  /// may not read it.
  ByteString fetchReadHandle() throws SkerryException {
    return handle().isEmpty() ? ByteString.EMPTY : renewer.renew(this).getReadHandle();
  }
}
