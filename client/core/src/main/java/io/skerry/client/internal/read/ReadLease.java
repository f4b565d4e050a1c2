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

/// How a reader gets further extents and fresh grants of the version that it has open: by the
/// service's handle while that is good, which leads there even if the file has been moved; then for
/// a new one, which the service gives if the way to the file is still open; then through the path
/// again. When no path leads there any more the service gives a fresh handle to who holds the file.
/// Of a version that is gone only the chunks are left, which the service keeps while they are held.
final class ReadLease implements OpenFileLeaseRenewer.Open {
  /// What the path says when it no longer leads to the file.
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

  /// Read without waiting for a call that is under way.
  private volatile ByteString handle = ByteString.EMPTY;

  private long handleGivenNanos;
  private long handleUsableNanos;
  private boolean gone;

  /// As the service has told it last.
  private long layout;

  /// @param whenTold called each time the service has said how the version is now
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

  /// Whether the chunks of a stretch are kept only for who reads them: because the version is gone,
  /// or because its content lies in others now.
  synchronized boolean lapses(ExtentPage page) {
    return gone || page.layout() != layout;
  }

  /// Whether the version is gone.
  private synchronized boolean took(HeldFile held) {
    gone |= !held.getCurrent();
    layout = gone ? layout : held.getLayout();
    if (!gone && !held.getReadHandle().isEmpty()) {
      handle = held.getReadHandle();
      handleGivenNanos = SuspendAwareClock.nanos();
    }
    return gone;
  }

  /// Whether only chunks are left of the version.
  synchronized boolean gone() {
    return gone;
  }

  /// @throws SkerryException VERSION_CONFLICT if the version is gone, or the path leads to another
  ///   file now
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
        // The servers' clocks are not this one: it was too late already.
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

  /// Asks what has become of the file that the path does not lead to.
  ///
  /// @throws SkerryException if there is no way to it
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

  /// The caller's own rights count, not those of the client, which may act for him.
  private OpenFileReply byNumber(ExtentPageRequest wanted, SkerryException elsewhere)
      throws SkerryException {
    try {
      OpenFileReply reply = calls().renew(path, status, wanted, handle);
      keep(reply);
      return reply;
    } catch (SkerryException e) {
      elsewhere.addSuppressed(e);
      throw elsewhere; // it has a name, but another one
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

  /// The same stretch with fresh grants; of a version that is gone for the chunks that it had.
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

  /// Uses a handle for three quarters of its life: a call takes time, too.
  private void keep(OpenFileReply reply) {
    if (reply.getReadHandle().isEmpty()) {
      return;
    }
    handle = reply.getReadHandle();
    handleGivenNanos = SuspendAwareClock.nanos();
    handleUsableNanos = TimeUnit.MILLISECONDS.toNanos(reply.getReadHandleMillis()) / 4 * 3;
  }
}
