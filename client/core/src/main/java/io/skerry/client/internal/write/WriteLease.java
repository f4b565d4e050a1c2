package io.skerry.client.internal.write;

import com.google.protobuf.ByteString;
import io.skerry.client.CreateOptions;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.ContentCalls;
import io.skerry.client.internal.content.OpenFileLeaseRenewer;
import io.skerry.client.internal.content.WriteHandle;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.path.StartInode;
import io.skerry.proto.rpc.HeldFile;

/// A writer's open-file lease, which keeps the file alive even if it is unlinked.
final class WriteLease implements OpenFileLeaseRenewer.Open {
  private final OpenFileLeaseRenewer open;
  private final RemotePath path;
  private final WriteHandle handle;
  private boolean done;

  /// The session that counted this writer; 0 if none.
  private long countedIn;

  private WriteLease(OpenFileLeaseRenewer open, RemotePath path, WriteHandle handle) {
    this.open = open;
    this.path = path;
    this.handle = handle;
    this.countedIn = handle.countedIn();
  }

  /// Starts renewing the lease. Has no effect for a file that does not exist yet.
  static WriteLease begin(OpenFileLeaseRenewer open, RemotePath path, WriteHandle handle) {
    WriteLease hold = new WriteLease(open, path, handle);
    open.add(hold, handle.holdMillis(), /* alreadyLeased= */ false);
    return hold;
  }

  @Override
  public RemotePath path() {
    return path;
  }

  /// Returns a path that survives renames and unlinks while the file is open.
  RemotePath byNumber() {
    return path.from(new StartInode(inode(), handle()));
  }

  @Override
  public long inode() {
    return handle.inode();
  }

  @Override
  public ByteString handle() {
    return handle.hold();
  }

  @Override
  public void told(HeldFile held) {
    // The writer detects concurrent changes when it commits.
  }

  /// Reopens the file with the caller's current permissions. The server does not count opens by the
  /// file's owner, so these lose write access when the owner changes.
  ///
  /// @return whether a rejected commit should be retried
  boolean openAgain(ContentCalls calls) throws SkerryException {
    if (countedIn != 0 || handle().isEmpty()) {
      return false;
    }
    WriteHandle again =
        calls.openForWrite(byNumber(), CreateOptions.defaults().updating().withoutCreating());
    calls.keep(path, again.chunks());
    countedIn = again.countedIn();
    return again.keyId() == handle.keyId();
  }

  /// Stops renewing the lease.
  ///
  /// @return whether this was the client's last handle on the file, so that the final commit can
  ///   release the lease
  boolean end() {
    return open.remove(this);
  }

  /// Releases the lease when no further commit will do so.
  void endUntold() {
    if (!done && countedIn != 0) {
      open.takeBack(this, countedIn);
    }
    done = true;
    if (end()) {
      open.tellClosed(this);
    }
  }

  /// Returns a read handle for an unlinked file; empty if the file is still linked or the caller
  /// may not read it.
  ByteString fresh() throws SkerryException {
    return handle().isEmpty() ? ByteString.EMPTY : open.tell(this).getReadHandle();
  }
}
