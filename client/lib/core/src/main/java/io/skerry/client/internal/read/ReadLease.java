package io.skerry.client.internal.read;

import com.google.protobuf.ByteString;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.ContentCalls;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.content.OpenFileLeaseRenewer;
import io.skerry.client.internal.layout.ExtentPage;
import io.skerry.client.internal.layout.ExtentPageRequest;
import io.skerry.client.internal.layout.ExtentPages;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.proto.rpc.FileLeaseInfo;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.types.ErrorCode;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Obtains extents and new grants for a reader's file version. It tries, in order: the unexpired
/// read handle, which survives renames; a new handle, issued if the file is still accessible; and
/// the path. For an unlinked file, the server issues new handles to lease holders. Once the version
/// is superseded, only its chunks remain, for as long as they are leased.
final class ReadLease implements OpenFileLeaseRenewer.OpenFile {
  /// Errors indicating that the path no longer refers to this file version.
  private static final Set<ErrorCode> PATH_CHANGED_ERRORS =
      Set.of(
          ErrorCode.NOT_FOUND,
          ErrorCode.NOT_A_DIRECTORY,
          ErrorCode.STALE,
          ErrorCode.VERSION_CONFLICT);

  private final DataContext context;
  private final RemotePath path;
  private final FileStatus status;
  private final Runnable renewalListener;

  /// Volatile, so that reading it does not wait for a request in flight.
  private volatile ByteString handle = ByteString.EMPTY;

  private long handleIssuedNanos;
  private long handleUsableNanos;
  private boolean superseded;
  private ByteString proofPrefix = ByteString.EMPTY;

  /// The layout version that the server last reported.
  private long layout;

  /// @param renewalListener run after each lease renewal
  ReadLease(
      DataContext context,
      RemotePath path,
      FileStatus status,
      OpenFileReply opened,
      Runnable renewalListener) {
    this.context = context;
    this.path = path;
    this.status = status;
    this.renewalListener = renewalListener;
    this.layout = opened.getLayoutVersion();
    updateHandle(opened);
  }

  @Override
  public RemotePath path() {
    return path;
  }

  @Override
  public long inode() {
    return status.inode();
  }

  @Override
  public ByteString handle() {
    return handle;
  }

  @Override
  public void onRenewed(FileLeaseInfo state) {
    boolean unused = applyState(state);
    renewalListener.run();
  }

  /// Returns whether only leases retain a page's chunks, because the version was superseded or its
  /// data has moved, or whether the page's proof predates a rotation of the MAC secret.
  synchronized boolean needsRenewal(ExtentPage page) {
    return superseded || page.layout() != layout || !page.proof().startsWith(proofPrefix);
  }

  /// Applies a renewal response and returns whether the version is superseded.
  private synchronized boolean applyState(FileLeaseInfo state) {
    proofPrefix = state.getProofPrefix();
    if (state.getHandleRetired()) {
      return superseded; // renewing the pages reopens the file
    }
    if (!state.getRenewedHandle().isEmpty()) {
      handle = state.getRenewedHandle();
    }
    superseded |= !state.getCurrent();
    layout = superseded ? layout : state.getLayoutVersion();
    if (!superseded && !state.getReadHandle().isEmpty()) {
      handle = state.getReadHandle();
      handleIssuedNanos = SuspendAwareClock.nanos();
    }
    return superseded;
  }

  /// Returns whether the version was replaced or deleted, leaving only its chunks.
  synchronized boolean isSuperseded() {
    return superseded;
  }

  /// @throws SkerryException VERSION_CONFLICT if the version is superseded or the path refers to
  ///   another file
  synchronized OpenFileReply load(ExtentPageRequest request) throws SkerryException {
    if (superseded) {
      throw conflict();
    }
    if (isHandleUsable()) {
      try {
        return loadByHandle(request);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.CAPABILITY_REFUSED) {
          throw e;
        }
        // The handle has already expired by the server's clock.
      }
    }
    try {
      return loadByPath(request);
    } catch (SkerryException e) {
      if (!PATH_CHANGED_ERRORS.contains(e.errorCode()) || handle.isEmpty()) {
        throw e;
      }
      refreshState(e);
      return isHandleUsable() ? loadByHandle(request) : loadByInode(request, e);
    }
  }

  /// Renews the lease to learn the state of a file that is no longer at its path.
  ///
  /// @throws SkerryException if the version is no longer accessible
  private void refreshState(SkerryException pathFailure) throws SkerryException {
    boolean lost;
    try {
      lost = applyState(context.leases().renew(this));
    } catch (SkerryException e) {
      pathFailure.addSuppressed(e);
      throw pathFailure;
    }
    if (lost) {
      throw conflict();
    }
  }

  /// Renews the handle with the caller's permissions, which differ from the client's under
  /// impersonation.
  private OpenFileReply loadByInode(ExtentPageRequest request, SkerryException pathFailure)
      throws SkerryException {
    try {
      OpenFileReply reply = calls().renewHandle(path, status, request, handle);
      updateHandle(reply);
      return reply;
    } catch (SkerryException e) {
      pathFailure.addSuppressed(e);
      throw pathFailure; // the file was moved, not unlinked
    }
  }

  private OpenFileReply loadByHandle(ExtentPageRequest request) throws SkerryException {
    try {
      return calls().fetchExtents(path, status, request, handle);
    } catch (SkerryException e) {
      superseded |= e.errorCode() == ErrorCode.STALE || e.errorCode() == ErrorCode.VERSION_CONFLICT;
      throw e;
    }
  }

  private boolean isHandleUsable() {
    return !handle.isEmpty() && SuspendAwareClock.nanos() - handleIssuedNanos < handleUsableNanos;
  }

  private OpenFileReply loadByPath(ExtentPageRequest request) throws SkerryException {
    OpenFileReply reply;
    try {
      reply = calls().renewHandle(path, status, request, handle);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED
          && e.errorCode() != ErrorCode.CAPABILITY_REFUSED) {
        throw e;
      }
      reply = calls().reopenByPath(path, status, request);
    }
    if (reply.getAttributes().getInode() != status.inode()) {
      throw conflict();
    }
    updateHandle(reply);
    return reply;
  }

  /// Returns a page with new grants; for a superseded version, grants for its original chunks.
  ExtentPage renewPage(ExtentPage page) throws SkerryException {
    if (!isSuperseded()) {
      try {
        ExtentPageRequest request =
            new ExtentPageRequest(page.from(), ExtentPages.reloadSize(page));
        return ExtentPage.of(path, load(request), page.from());
      } catch (SkerryException e) {
        if (!isSuperseded()) {
          throw e;
        }
      }
    }
    return page.chunks().isEmpty() ? page : page.with(calls().leaseChunks(path, handle(), page));
  }

  private ContentCalls calls() {
    return context.calls();
  }

  private SkerryException conflict() {
    return SkerryException.of(ErrorCode.VERSION_CONFLICT, path.toString());
  }

  /// Stores a new handle. It is used for three quarters of its TTL, to allow for request latency.
  private void updateHandle(OpenFileReply reply) {
    if (reply.getReadHandle().isEmpty()) {
      return;
    }
    handle = reply.getReadHandle();
    handleIssuedNanos = SuspendAwareClock.nanos();
    handleUsableNanos = TimeUnit.MILLISECONDS.toNanos(reply.getReadHandleTtlMillis()) / 4 * 3;
  }
}
