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

/// A file that a writer has open: it stays, even without a name, until the writer is done.
final class WriteLease implements OpenFileLeaseRenewer.Open {
  private final OpenFileLeaseRenewer open;
  private final RemotePath path;
  private final WriteHandle handle;
  private boolean done;

  /// The session that has counted an open of this writer; 0: none.
  private long countedIn;

  private WriteLease(OpenFileLeaseRenewer open, RemotePath path, WriteHandle handle) {
    this.open = open;
    this.path = path;
    this.handle = handle;
    this.countedIn = handle.countedIn();
  }

  /// Held until {@link #end}; of a file that is still to be made nothing is held.
  static WriteLease begin(OpenFileLeaseRenewer open, RemotePath path, WriteHandle handle) {
    WriteLease hold = new WriteLease(open, path, handle);
    open.add(hold, handle.holdMillis(), /* heard= */ false);
    return hold;
  }

  @Override
  public RemotePath path() {
    return path;
  }

  /// Leads to the file while it is open here, whatever becomes of its names.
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
    // Whatever others have written: the writer finds out at its commit.
  }

  /// An owner's open is not counted, and gives him no right once the file is somebody else's. Opens
  /// it once more, by the rights that he has now.
  ///
  /// @return whether a commit that was refused is worth another try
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

  /// The writer is done.
  ///
  /// @return whether the client has the file open no longer, which its last commit may say
  boolean end() {
    return open.remove(this);
  }

  /// The writer is done, and no commit is to come.
  void endUntold() {
    if (!done && countedIn != 0) {
      open.takeBack(this, countedIn);
    }
    done = true;
    if (end()) {
      open.tellClosed(this);
    }
  }

  /// A handle that opens the file though no path leads to it; empty if a path does, or the caller
  /// may not read it.
  ByteString fresh() throws SkerryException {
    return handle().isEmpty() ? ByteString.EMPTY : open.tell(this).getReadHandle();
  }
}
