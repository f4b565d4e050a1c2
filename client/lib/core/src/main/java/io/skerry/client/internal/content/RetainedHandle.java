package io.skerry.client.internal.content;

import com.google.protobuf.ByteString;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.FileLeaseInfo;

/// The handle of a closed reader or writer. Its inode path remains usable while the file is
/// otherwise open, so the handle must follow rotations of the MAC secret.
final class RetainedHandle implements OpenFileLeaseRenewer.OpenFile {
  private final RemotePath path;
  private final long inode;
  private volatile ByteString handle;

  RetainedHandle(OpenFileLeaseRenewer.OpenFile closed) {
    this.path = closed.path();
    this.inode = closed.inode();
    this.handle = closed.handle();
  }

  @Override
  public RemotePath path() {
    return path;
  }

  @Override
  public long inode() {
    return inode;
  }

  @Override
  public ByteString handle() {
    return handle;
  }

  @Override
  public void onRenewed(FileLeaseInfo state) {
    if (!state.getRenewedHandle().isEmpty()) {
      handle = state.getRenewedHandle();
    }
  }
}
