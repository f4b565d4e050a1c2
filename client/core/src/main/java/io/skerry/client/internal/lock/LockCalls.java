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
import io.skerry.proto.rpc.AwaitLockReply;
import io.skerry.proto.rpc.AwaitLockRequest;
import io.skerry.proto.rpc.FindLockReply;
import io.skerry.proto.rpc.FindLockRequest;
import io.skerry.proto.rpc.LockKind;
import io.skerry.proto.rpc.LockServiceGrpc;
import io.skerry.proto.rpc.LockWish;
import io.skerry.proto.rpc.ReleaseLocksReply;
import io.skerry.proto.rpc.ReleaseLocksRequest;
import io.skerry.proto.rpc.TakeLockReply;
import io.skerry.proto.rpc.TakeLockRequest;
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
  private final HeldLocks held;

  public LockCalls(MetadataCalls calls) {
    this.calls = calls;
    this.sessions = calls.sessions();
    this.held = sessions.heldLocks();
  }

  @Override
  public Optional<LockHolder> find(String path, LockSpec wanted) throws SkerryException {
    RemotePath parsed = RemotePath.parse(path);
    FindLockRequest request =
        FindLockRequest.newBuilder()
            .setFile(parsed.reference(LinkPolicy.FOLLOW))
            .setLock(wish(wanted))
            .build();
    AtomicLong own = new AtomicLong();
    FindLockReply reply =
        calls.queryInSession(
            parsed,
            LockServiceGrpc.getFindLockMethod(),
            session -> {
              own.set(session);
              return request.toBuilder().setSession(session).build();
            });
    if (!reply.getFound()) {
      return Optional.empty();
    }
    LockWish lock = reply.getLock();
    LockSpec found =
        new LockSpec(
            wanted.kind(),
            lock.getStart(),
            lock.getEnd(),
            lock.getExclusive(),
            OptionalLong.of(lock.getOwner()),
            lock.getProcess());
    return Optional.of(
        new LockHolder(found, reply.getSession() == own.get(), reply.getPrincipal()));
  }

  private static LockWish wish(LockSpec spec) {
    return LockWish.newBuilder()
        .setKind(spec.kind() == LockSpec.Kind.FILE ? LockKind.LOCK_FILE : LockKind.LOCK_RANGE)
        .setOwner(spec.owner().orElse(0))
        .setStart(spec.start())
        .setEnd(spec.end())
        .setExclusive(spec.exclusive())
        .setProcess(spec.process())
        .build();
  }

  @Override
  public OptionalLong tryTake(String path, LockSpec wanted) throws SkerryException {
    return tryTake(RemotePath.parse(path), wanted);
  }

  private OptionalLong tryTake(RemotePath path, LockSpec spec) throws SkerryException {
    HeldLocks.FileId file = file(path);
    while (true) {
      List<LockSpec> owed;
      try (HeldLocks.Use use = held.enter(file, /* exclusively= */ false)) {
        owed = held.owed(use, owner(spec));
        if (owed.isEmpty()) {
          return tryTake(path, spec, use);
        }
      } catch (CallFailedException e) {
        throw e.about(path.toString());
      }
      // Complete pending releases first; sent later, they would release the new lock too.
      for (LockSpec earlier : owed) {
        release(path, file, earlier, /* onlyIfPending= */ true);
      }
    }
  }

  private OptionalLong tryTake(RemotePath path, LockSpec spec, HeldLocks.Use use)
      throws CallFailedException {
    boolean perhaps = true;
    held.asks(use, owner(spec));
    try {
      return OptionalLong.of(taken(path, spec, use));
    } catch (CallFailedException e) {
      perhaps = e.mayHaveRun();
      if (e.code() == ErrorCode.LOCKED) {
        return OptionalLong.empty();
      }
      throw e;
    } finally {
      held.answered(use, spec, perhaps);
    }
  }

  private long taken(RemotePath path, LockSpec spec, HeldLocks.Use use) throws CallFailedException {
    AtomicReference<@Nullable Session> by = new AtomicReference<>();
    TakeLockRequest request =
        TakeLockRequest.newBuilder()
            .setFile(path.reference(LinkPolicy.FOLLOW))
            .setLock(wish(spec))
            .build();
    TakeLockReply reply =
        sessions.mutate(
            new Mutation<>(
                path.namespace(),
                LockServiceGrpc.getTakeLockMethod(),
                id -> request.toBuilder().setId(id).build(),
                calls.impersonation()),
            Optional.of(use),
            by::set);
    held.granted(use, requireNonNull(by.get()), reply.getHolding());
    // the previous holder's writes must be visible despite any staleness bound
    calls.changed(path); 
    return reply.getFence();
  }

  private static HeldLocks.Owner owner(LockSpec spec) {
    return HeldLocks.Owner.of(spec);
  }

  private void release(RemotePath path, HeldLocks.FileId file, LockSpec spec, boolean onlyIfOwed)
      throws SkerryException {
    try (HeldLocks.Use use = held.enter(file, /* exclusively= */ true)) {
      if (!onlyIfOwed || held.owed(use, owner(spec)).contains(spec)) {
        release(path, spec, use);
      }
    } catch (CallFailedException e) {
      throw e.about(path.toString());
    }
  }

  private void release(RemotePath path, LockSpec spec, HeldLocks.Use use)
      throws CallFailedException {
    try {
      if (!held.lost(use)) {
        // Release even an unconfirmed lock: the acquire response may have been lost.
        released(path, spec, use);
        return;
      }
    } catch (CallFailedException e) {
      if (e.code() != ErrorCode.LOCK_LOST) {
        if (held.owe(use, spec)) {
          releaseLater(path, use.file(), spec);
        }
        throw e;
      }
    }
    held.released(use, spec, /* all= */ false); // it ended with its session
  }

  private void released(RemotePath path, LockSpec spec, HeldLocks.Use use)
      throws CallFailedException {
    ReleaseLocksRequest request =
        ReleaseLocksRequest.newBuilder()
            .setNamespace(path.namespace())
            .setInode(use.file().inode())
            .setLock(wish(spec))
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
    if (reply.getHolding() == 0) {
      held.over(use);
    }
    held.released(use, spec, /* all= */ reply.getLeft() == 0);
  }

  private void releaseLater(RemotePath path, HeldLocks.FileId file, LockSpec spec) {
    held.later(
        () -> {
          try {
            release(path, file, spec, /* onlyIfPending= */ true);
          } catch (SkerryException e) {
            releaseLater(path, file, spec);
          }
        });
  }

  /// Resolves a path to its inode, with a stat unless the path is inode-based.
  private HeldLocks.FileId file(RemotePath path) throws SkerryException {
    Optional<Long> numbered = path.numbered();
    long inode =
        numbered.isPresent() ? numbered.get() : calls.stat(path, LinkPolicy.FOLLOW, 0).inode();
    return new HeldLocks.FileId(path.namespace(), inode);
  }

  @Override
  public OptionalLong take(String path, LockSpec wanted, Duration timeout)
      throws SkerryException, InterruptedException {
    RemotePath parsed = RemotePath.parse(path);
    long began = System.nanoTime();
    long place = 0;
    while (true) {
      OptionalLong fence = tryTakeInterrupted(parsed, wanted);
      if (fence.isPresent()) {
        return fence;
      }
      if (wanted.kind() == LockSpec.Kind.FILE && held.has(file(parsed), owner(wanted))) {
        release(parsed, wanted);
      }
      boolean free = false;
      while (!free) {
        long left = timeout.minusNanos(System.nanoTime() - began).toMillis();
        if (left <= 0) {
          return OptionalLong.empty();
        }
        AwaitLockReply reply = await(parsed, wanted, left, place);
        free = reply.getFree();
        place = reply.getPlace();
      }
    }
  }

  /// If an interrupt leaves the outcome unknown, repeats the request to resolve it. If the lock is
  /// then held, returns it with the interrupt flag set.
  private OptionalLong tryTakeInterrupted(RemotePath path, LockSpec spec)
      throws SkerryException, InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    try {
      return tryTake(path, spec);
    } catch (SkerryException e) {
      if (!Thread.interrupted()) {
        throw e;
      }
      if (e.errorCode() != ErrorCode.OUTCOME_UNKNOWN) {
        throw new InterruptedException();
      }
    }
    OptionalLong fence = tryTake(path, spec);
    if (fence.isEmpty()) {
      throw new InterruptedException();
    }
    Thread.currentThread().interrupt();
    return fence;
  }

  private AwaitLockReply await(RemotePath path, LockSpec spec, long leftMillis, long place)
      throws SkerryException, InterruptedException {
    long callMillis = sessions.callTimeout().toMillis();
    long millis = Math.min(Math.min(leftMillis, MAX_WAIT_MILLIS), Math.max(1, callMillis / 2));
    AwaitLockRequest request =
        AwaitLockRequest.newBuilder()
            .setFile(path.reference(LinkPolicy.FOLLOW))
            .setLock(wish(spec))
            .setWaitMillis((int) millis)
            .setPlace(place)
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
    if (held.has(file, owner(spec))) {
      release(path, file, spec, /* onlyIfPending= */ false);
    }
  }

  @Override
  public void release(String path, LockSpec given) throws SkerryException {
    release(RemotePath.parse(path), given);
  }

  @Override
  public boolean has(String path, LockSpec.Kind kind, long owner) throws SkerryException {
    RemotePath parsed = RemotePath.parse(path);
    return held.has(file(parsed), new HeldLocks.Owner(kind, owner));
  }

  @Override
  public void require(String path) throws SkerryException {
    RemotePath parsed = RemotePath.parse(path);
    sessions.requireLocks(parsed, file(parsed).inode());
  }

  @Override
  public long newOwner() {
    return held.newOwner();
  }
}
