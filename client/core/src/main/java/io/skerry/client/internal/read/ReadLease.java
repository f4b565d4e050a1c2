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
import io.skerry.proto.rpc.HeldFile;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.types.ErrorCode;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Obtains extents and new grants for a reader's file version. It tries, in order: the unexpired
/// read handle, which survives renames; a new handle, issued if the file is still accessible; and
/// the path. For an unlinked file, the server issues new handles to lease holders. Once the version
/// is superseded, only its chunks remain, for as long as they are leased.
final class ReadLease implements OpenFileLeaseRenewer.Open {
  /// Errors indicating that the path no longer refers to this file version.
  private static final Set<ErrorCode> ELSEWHERE =
      Set.of(
          ErrorCode.NOT_FOUND,
          ErrorCode.NOT_A_DIRECTORY,
          ErrorCode.STALE,
          ErrorCode.VERSION_CONFLICT);

  private final DataContext context;
  private final RemotePath path;
  private final FileStatus status;
  private final Runnable whenTold;

  /// Volatile, so that reading it does not wait for a request in flight.
  private volatile ByteString handle = ByteString.EMPTY;

  private long handleGivenNanos;
  private long handleUsableNanos;
  private boolean gone;

  /// The layout version that the server last reported.
  private long layout;

  /// @param renewalListener run after each lease renewal
  ReadLease(
      DataContext context,
      RemotePath path,
      FileStatus status,
      OpenFileReply opened,
      Runnable whenTold) {
    this.context = context;
    this.path = path;
    this.status = status;
    this.whenTold = whenTold;
    this.layout = opened.getLayout();
    keep(opened);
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
  public void told(HeldFile held) {
    boolean unused = took(held);
    whenTold.run();
  }

  /// Returns whether only leases retain a page's chunks, because the version was superseded or its
  /// data has moved.
  synchronized boolean lapses(ExtentPage page) {
    return gone || page.layout() != layout;
  }

  /// Applies a renewal response and returns whether the version is superseded.
  private synchronized boolean took(HeldFile held) {
    gone |= !held.getCurrent();
    layout = gone ? layout : held.getLayout();
    if (!gone && !held.getReadHandle().isEmpty()) {
      handle = held.getReadHandle();
      handleGivenNanos = SuspendAwareClock.nanos();
    }
    return gone;
  }

  /// Returns whether the version was replaced or deleted, leaving only its chunks.
  synchronized boolean gone() {
    return gone;
  }

  /// @throws SkerryException VERSION_CONFLICT if the version is superseded or the path refers to
  ///   another file
  synchronized OpenFileReply load(ExtentPageRequest wanted) throws SkerryException {
    if (gone) {
      throw conflict();
    }
    if (handleUsable()) {
      try {
        return byHandle(wanted);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.CAPABILITY_REFUSED) {
          throw e;
        }
        // The handle has already expired by the server's clock.
      }
    }
    try {
      return byPath(wanted);
    } catch (SkerryException e) {
      if (!ELSEWHERE.contains(e.errorCode()) || handle.isEmpty()) {
        throw e;
      }
      ask(e);
      return handleUsable() ? byHandle(wanted) : byNumber(wanted, e);
    }
  }

  /// Renews the lease to learn the state of a file that is no longer at its path.
  ///
  /// @throws SkerryException if the version is no longer accessible
  private void ask(SkerryException elsewhere) throws SkerryException {
    boolean lost;
    try {
      lost = took(context.open().tell(this));
    } catch (SkerryException e) {
      elsewhere.addSuppressed(e);
      throw elsewhere;
    }
    if (lost) {
      throw conflict();
    }
  }

  /// Renews the handle with the caller's permissions, which differ from the client's under
  /// impersonation.
  private OpenFileReply byNumber(ExtentPageRequest wanted, SkerryException elsewhere)
      throws SkerryException {
    try {
      OpenFileReply reply = calls().renew(path, status, wanted, handle);
      keep(reply);
      return reply;
    } catch (SkerryException e) {
      elsewhere.addSuppressed(e);
      throw elsewhere; // the file was moved, not unlinked
    }
  }

  private OpenFileReply byHandle(ExtentPageRequest wanted) throws SkerryException {
    try {
      return calls().further(path, status, wanted, handle);
    } catch (SkerryException e) {
      gone |= e.errorCode() == ErrorCode.STALE || e.errorCode() == ErrorCode.VERSION_CONFLICT;
      throw e;
    }
  }

  private boolean handleUsable() {
    return !handle.isEmpty() && SuspendAwareClock.nanos() - handleGivenNanos < handleUsableNanos;
  }

  private OpenFileReply byPath(ExtentPageRequest wanted) throws SkerryException {
    OpenFileReply reply;
    try {
      reply = calls().renew(path, status, wanted, handle);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED
          && e.errorCode() != ErrorCode.CAPABILITY_REFUSED) {
        throw e;
      }
      reply = calls().again(path, status, wanted);
    }
    if (reply.getAttributes().getInode() != status.inode()) {
      throw conflict();
    }
    keep(reply);
    return reply;
  }

  /// Returns a page with new grants; for a superseded version, grants for its original chunks.
  ExtentPage renewed(ExtentPage page) throws SkerryException {
    if (!gone()) {
      try {
        ExtentPageRequest same = new ExtentPageRequest(page.from(), ExtentPages.wantedAgain(page));
        return ExtentPage.of(path, load(same), page.from());
      } catch (SkerryException e) {
        if (!gone()) {
          throw e;
        }
      }
    }
    return page.chunks().isEmpty() ? page : page.with(calls().holdChunks(path, handle(), page));
  }

  private ContentCalls calls() {
    return context.calls();
  }

  private SkerryException conflict() {
    return SkerryException.of(ErrorCode.VERSION_CONFLICT, path.toString());
  }

  /// Stores a new handle. It is used for three quarters of its TTL, to allow for request latency.
  private void keep(OpenFileReply reply) {
    if (reply.getReadHandle().isEmpty()) {
      return;
    }
    handle = reply.getReadHandle();
    handleGivenNanos = SuspendAwareClock.nanos();
    handleUsableNanos = TimeUnit.MILLISECONDS.toNanos(reply.getReadHandleMillis()) / 4 * 3;
  }
}
