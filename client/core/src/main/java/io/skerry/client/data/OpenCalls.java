package io.skerry.client.data;

import static io.skerry.client.data.ContentCalls.reference;

import com.google.protobuf.ByteString;
import io.skerry.client.FileStatus;
import io.skerry.client.Links;
import io.skerry.client.SkerryException;
import io.skerry.client.metadata.Cacheable;
import io.skerry.client.metadata.MetadataCalls;
import io.skerry.client.metadata.RemotePath;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.types.ErrorCode;

/// The metadata calls that bring a page of a file's extents.
record OpenCalls(MetadataCalls calls) {
  OpenFileReply open(RemotePath path) throws SkerryException {
    return calls.query(
        path,
        Cacheable.OPEN,
        OpenFileRequest.newBuilder().setFile(path.reference(Links.FOLLOW)).build());
  }

  private static OpenFileRequest.Builder request(FileRef file, WantedPage wanted) {
    return OpenFileRequest.newBuilder()
        .setFile(file)
        .setFromOffset(wanted.from())
        .setExtentsMax(wanted.extents());
  }

  /// Opens it so that the service holds it from this moment.
  OpenFileReply openHeld(RemotePath path, WantedPage wanted) throws SkerryException {
    OpenFileRequest request = request(path.reference(Links.FOLLOW), wanted).build();
    return calls.queryInSession(
        path,
        NamespaceServiceGrpc.getOpenFileMethod(),
        session -> request.toBuilder().setSession(session).build());
  }

  /// Opens the file of this inode, which the path may no longer lead to.
  ///
  /// @param held what an open of it was given
  /// @param fresh asks for a handle of a file that no path leads to
  OpenFileReply open(RemotePath path, long inode, ByteString held, Fresh fresh, WantedPage wanted)
      throws SkerryException {
    try {
      OpenFileReply reply =
          calls.query(path, Cacheable.OPEN, request(path.reference(Links.FOLLOW), wanted).build());
      if (reply.getAttributes().getInode() == inode) {
        return reply;
      }
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND
          && e.errorCode() != ErrorCode.NOT_A_DIRECTORY
          && e.errorCode() != ErrorCode.STALE) {
        throw e;
      }
    }
    OpenFileRequest.Builder byNumber = request(reference(path, inode), wanted);
    try {
      FileRef proven = reference(path, inode).toBuilder().setHandle(held).build();
      return calls.query(
          path, NamespaceServiceGrpc.getOpenFileMethod(), request(proven, wanted).build());
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED
          && e.errorCode() != ErrorCode.CAPABILITY_REFUSED) {
        throw e;
      }
      ByteString handle = fresh.handle();
      if (handle.isEmpty()) {
        throw e;
      }
      return calls.query(
          path, NamespaceServiceGrpc.getOpenFileMethod(), byNumber.setReadHandle(handle).build());
    }
  }

  /// Where a handle is to be had; empty if none is given.
  @FunctionalInterface
  interface Fresh {
    ByteString handle() throws SkerryException;
  }

  /// Further extents, or fresh grants, of the version that is open, by a handle that has not
  /// expired.
  OpenFileReply further(RemotePath path, FileStatus status, WantedPage wanted, ByteString handle)
      throws SkerryException {
    return reopen(path, status, wanted, reference(path, status.inode()), handle);
  }

  /// The same by a handle of any age, if the way to the file is still open; brings a new handle.
  OpenFileReply renew(RemotePath path, FileStatus status, WantedPage wanted, ByteString handle)
      throws SkerryException {
    FileRef file = reference(path, status.inode()).toBuilder().setHandle(handle).build();
    return reopen(path, status, wanted, file, ByteString.EMPTY);
  }

  /// The same by the path, which may lead to something else by now.
  OpenFileReply again(RemotePath path, FileStatus status, WantedPage wanted)
      throws SkerryException {
    return reopen(path, status, wanted, path.reference(Links.FOLLOW), ByteString.EMPTY);
  }

  private OpenFileReply reopen(
      RemotePath path, FileStatus status, WantedPage wanted, FileRef file, ByteString handle)
      throws SkerryException {
    return calls.query(
        path,
        NamespaceServiceGrpc.getOpenFileMethod(),
        request(file, wanted).setExpectedVersion(status.version()).setReadHandle(handle).build());
  }
}
