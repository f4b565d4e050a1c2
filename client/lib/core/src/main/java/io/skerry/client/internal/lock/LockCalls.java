package io.skerry.client.internal.lock;

import static java.util.Objects.requireNonNull;

import io.skerry.client.FileLocks;
import io.skerry.client.LinkPolicy;
import io.skerry.client.LockHolder;
import io.skerry.client.LockSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.session.HeldLocks;
import io.skerry.client.internal.session.Mutation;
import io.skerry.client.internal.session.Session;
import io.skerry.client.internal.session.Sessions;
import io.skerry.proto.rpc.AcquireLockReply;
import io.skerry.proto.rpc.AcquireLockRequest;
import io.skerry.proto.rpc.AwaitLockReply;
import io.skerry.proto.rpc.AwaitLockRequest;
import io.skerry.proto.rpc.FindLockReply;
import io.skerry.proto.rpc.FindLockRequest;
import io.skerry.proto.rpc.LockInfo;
import io.skerry.proto.rpc.LockKind;
import io.skerry.proto.rpc.LockServiceGrpc;
import io.skerry.proto.rpc.ReleaseLocksReply;
import io.skerry.proto.rpc.ReleaseLocksRequest;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Implements [FileLocks] with metadata requests, long-polling while a lock is contended.
public final class LockCalls implements FileLocks {
  /// Maximum long-poll duration; short, so that an unresponsive server is detected quickly.
  private static final long MAX_WAIT_MILLIS = 2_000;

  private final MetadataCalls calls;
  private final Sessions sessions;
  private final HeldLocks heldLocks;

  public LockCalls(MetadataCalls calls) {
    this.calls = calls;
    this.sessions = calls.sessions();
    this.heldLocks = sessions.heldLocks();
  }

  @Override
  public Optional<LockHolder> findConflict(String path, LockSpec spec) throws SkerryException {
    RemotePath parsed = RemotePath.parse(path);
    FindLockRequest request =
        FindLockRequest.newBuilder()
            .setFile(parsed.reference(LinkPolicy.FOLLOW))
            .setLock(toProto(spec))
            .build();
    AtomicLong localSession = new AtomicLong();
    FindLockReply reply =
        calls.queryInSession(
            parsed,
            LockServiceGrpc.getFindLockMethod(),
            session -> {
              localSession.set(session);
              return request.toBuilder().setSession(session).build();
            });
    if (!reply.getFound()) {
      return Optional.empty();
    }
    LockInfo lock = reply.getLock();
    LockSpec conflict =
        new LockSpec(
            spec.kind(),
            lock.getStart(),
            lock.getEnd(),
            lock.getExclusive(),
            OptionalLong.of(lock.getOwner()),
            lock.getPid());
    return Optional.of(
        new LockHolder(conflict, reply.getSession() == localSession.get(), reply.getPrincipal()));
  }

  private static LockInfo toProto(LockSpec spec) {
    return LockInfo.newBuilder()
        .setKind(
            switch (spec.kind()) {
              case RANGE -> LockKind.LOCK_RANGE;
              case FILE -> LockKind.LOCK_FILE;
              case SHARED_MEMORY -> LockKind.LOCK_SHARED_MEMORY;
            })
        .setOwner(spec.owner().orElse(0))
        .setStart(spec.start())
        .setEnd(spec.end())
        .setExclusive(spec.exclusive())
        .setPid(spec.pid())
        .build();
  }

  @Override
  public OptionalLong tryAcquire(String path, LockSpec spec) throws SkerryException {
    return tryAcquire(RemotePath.parse(path), spec);
  }

  private OptionalLong tryAcquire(RemotePath path, LockSpec spec) throws SkerryException {
    HeldLocks.FileId file = file(path);
    while (true) {
      List<LockSpec> pendingReleases;
      try (HeldLocks.Pin use = heldLocks.pin(file, /* exclusively= */ false)) {
        pendingReleases = heldLocks.pendingReleases(use, owner(spec));
        if (pendingReleases.isEmpty()) {
          return tryAcquire(path, spec, use);
        }
      } catch (CallFailedException e) {
        throw e.forPath(path.toString());
      }
      // Complete pending releases first; sent later, they would release the new lock too.
      for (LockSpec earlier : pendingReleases) {
        release(path, file, earlier, /* onlyIfPending= */ true);
      }
    }
  }

  private OptionalLong tryAcquire(RemotePath path, LockSpec spec, HeldLocks.Pin use)
      throws CallFailedException {
    boolean mayBeHeld = true;
    heldLocks.beginAcquire(use, owner(spec));
    try {
      return OptionalLong.of(sendAcquire(path, spec, use));
    } catch (CallFailedException e) {
      mayBeHeld = e.mayHaveRun();
      if (e.code() == ErrorCode.LOCKED) {
        return OptionalLong.empty();
      }
      throw e;
    } finally {
      heldLocks.endAcquire(use, spec, mayBeHeld);
    }
  }

  private long sendAcquire(RemotePath path, LockSpec spec, HeldLocks.Pin use)
      throws CallFailedException {
    AtomicReference<@Nullable Session> grantedIn = new AtomicReference<>();
    AcquireLockRequest request =
        AcquireLockRequest.newBuilder()
            .setFile(path.reference(LinkPolicy.FOLLOW))
            .setLock(toProto(spec))
            .build();
    AcquireLockReply reply =
        sessions.mutate(
            new Mutation<>(
                path.namespace(),
                LockServiceGrpc.getAcquireLockMethod(),
                id -> request.toBuilder().setId(id).build(),
                calls.impersonation()),
            Optional.of(use),
            grantedIn::set);
    var token =
        new HeldLocks.FencingToken(requireNonNull(grantedIn.get()), reply.getFencingToken());
    requireStillHeld(token);
    heldLocks.recordGrant(use, token.session(), token.number());
    // the previous holder's writes must be visible despite any staleness bound
    calls.invalidateUndelegated(path.namespace());
    return reply.getFence();
  }

  /// After an outage, the response may be the stored outcome for a lock that has since expired.
  private void requireStillHeld(HeldLocks.FencingToken token) throws CallFailedException {
    boolean held;
    try {
      held = sessions.isValid(token);
    } catch (CallFailedException e) {
      throw new CallFailedException(
          ErrorCode.OUTCOME_UNKNOWN, String.valueOf(e.getMessage()), /* mayHaveRun= */ true, e);
    }
    if (!held) {
      throw HeldLocks.lostFailure();
    }
  }

  private static HeldLocks.Owner owner(LockSpec spec) {
    return HeldLocks.Owner.of(spec);
  }

  private void release(RemotePath path, HeldLocks.FileId file, LockSpec spec, boolean onlyIfPending)
      throws SkerryException {
    try (HeldLocks.Pin use = heldLocks.pin(file, /* exclusively= */ true)) {
      if (!onlyIfPending || heldLocks.pendingReleases(use, owner(spec)).contains(spec)) {
        release(path, spec, use);
      }
    } catch (CallFailedException e) {
      throw e.forPath(path.toString());
    }
  }

  private void release(RemotePath path, LockSpec spec, HeldLocks.Pin use)
      throws CallFailedException {
    try {
      if (!heldLocks.isLost(use)) {
        // Release even an unconfirmed lock: the acquire response may have been lost.
        sendRelease(path, spec, use);
        return;
      }
    } catch (CallFailedException e) {
      if (e.code() != ErrorCode.LOCK_LOST) {
        if (heldLocks.addPendingRelease(use, spec)) {
          releaseLater(path, use.file(), spec);
        }
        throw e;
      }
    }
    heldLocks.recordRelease(use, spec, /* all= */ false); // it ended with its session
  }

  private void sendRelease(RemotePath path, LockSpec spec, HeldLocks.Pin use)
      throws CallFailedException {
    ReleaseLocksRequest request =
        ReleaseLocksRequest.newBuilder()
            .setNamespace(path.namespace())
            .setInode(use.file().inode())
            .setLock(toProto(spec))
            .build();
    ReleaseLocksReply reply =
        sessions.mutate(
            new Mutation<>(
                path.namespace(),
                LockServiceGrpc.getReleaseLocksMethod(),
                id -> request.toBuilder().setId(id).build(),
                Optional.empty()),
            Optional.of(use),
            session -> {});
    if (reply.getFencingToken() == 0) {
      heldLocks.clearToken(use);
    }
    heldLocks.recordRelease(use, spec, /* all= */ reply.getRemaining() == 0);
  }

  private void releaseLater(RemotePath path, HeldLocks.FileId file, LockSpec spec) {
    heldLocks.scheduleRetry(() -> {
      try {
        release(path, file, spec, /* onlyIfPending= */ true);
      } catch (SkerryException e) {
        releaseLater(path, file, spec);
      }
    });
  }

  /// Resolves a path to its inode, with a stat unless the path is inode-based.
  private HeldLocks.FileId file(RemotePath path) throws SkerryException {
    Optional<Long> inodeId = path.inodeId();
    long inode =
        inodeId.isPresent() ? inodeId.get() : calls.stat(path, LinkPolicy.FOLLOW, 0).inode();
    return new HeldLocks.FileId(path.namespace(), inode);
  }

  @Override
  public OptionalLong acquire(String path, LockSpec spec, Duration timeout)
      throws SkerryException, InterruptedException {
    RemotePath parsed = RemotePath.parse(path);
    long startNanos = System.nanoTime();
    long queuePosition = 0;
    while (true) {
      OptionalLong fencingToken = tryAcquireInterruptibly(parsed, spec);
      if (fencingToken.isPresent()) {
        return fencingToken;
      }
      if (spec.kind() == LockSpec.Kind.FILE && heldLocks.mayHold(file(parsed), owner(spec))) {
        release(parsed, spec);
      }
      boolean free = false;
      while (!free) {
        long remaining = timeout.minusNanos(System.nanoTime() - startNanos).toMillis();
        if (remaining <= 0) {
          return OptionalLong.empty();
        }
        AwaitLockReply reply = await(parsed, spec, remaining, queuePosition);
        free = reply.getAvailable();
        queuePosition = reply.getQueuePosition();
      }
    }
  }

  /// If an interrupt leaves the outcome unknown, repeats the request to resolve it. If the lock is
  /// then held, returns it with the interrupt flag set.
  private OptionalLong tryAcquireInterruptibly(RemotePath path, LockSpec spec)
      throws SkerryException, InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    try {
      return tryAcquire(path, spec);
    } catch (SkerryException e) {
      if (!Thread.interrupted()) {
        throw e;
      }
      if (e.errorCode() != ErrorCode.OUTCOME_UNKNOWN) {
        throw new InterruptedException();
      }
    }
    OptionalLong fencingToken = tryAcquire(path, spec);
    if (fencingToken.isEmpty()) {
      throw new InterruptedException();
    }
    Thread.currentThread().interrupt();
    return fencingToken;
  }

  private AwaitLockReply await(
      RemotePath path, LockSpec spec, long remainingMillis, long queuePosition)
      throws SkerryException, InterruptedException {
    long callMillis = sessions.callTimeout().toMillis();
    long millis = Math.min(Math.min(remainingMillis, MAX_WAIT_MILLIS), Math.max(1, callMillis / 2));
    AwaitLockRequest request =
        AwaitLockRequest.newBuilder()
            .setFile(path.reference(LinkPolicy.FOLLOW))
            .setLock(toProto(spec))
            .setWaitMillis((int) millis)
            .setQueuePosition(queuePosition)
            .build();
    try {
      return calls.queryInSession(
          path,
          LockServiceGrpc.getAwaitLockMethod(),
          session -> request.toBuilder().setSession(session).build());
    } catch (SkerryException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw e;
    }
  }

  private void release(RemotePath path, LockSpec spec) throws SkerryException {
    HeldLocks.FileId file = file(path);
    if (heldLocks.mayHold(file, owner(spec))) {
      release(path, file, spec, /* onlyIfPending= */ false);
    }
  }

  @Override
  public void release(String path, LockSpec spec) throws SkerryException {
    release(RemotePath.parse(path), spec);
  }

  @Override
  public boolean mayHold(String path, LockSpec.Kind kind, long owner) throws SkerryException {
    RemotePath parsed = RemotePath.parse(path);
    return heldLocks.mayHold(file(parsed), new HeldLocks.Owner(kind, owner));
  }

  @Override
  public void checkHeld(String path) throws SkerryException {
    RemotePath parsed = RemotePath.parse(path);
    sessions.requireLocks(parsed, file(parsed).inode());
  }

  @Override
  public long newOwner() {
    return heldLocks.newOwner();
  }
}
