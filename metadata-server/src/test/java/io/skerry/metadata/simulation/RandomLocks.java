package io.skerry.metadata.simulation;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.command.fs.NamespaceCommand;
import io.skerry.metadata.command.fs.ReleaseLocks;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.rules.lock.LockRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Random;

/// Generates random lock commands. Uses few owners and files to provoke conflicts.
final class RandomLocks {
  private static final int OWNERS = 3;
  private static final int FILES = 3;

  private final Random random;

  RandomLocks(Random random) {
    this.random = random;
  }

  NamespaceCommand next(
      Caller caller, long session, ModelSnapshot snapshot, RandomTargets targets) {
    List<ModelNode> files = snapshot.of(FileType.REGULAR);
    Lock.Owner owner = owner(session);
    if (files.isEmpty() || random.nextInt(20) == 0) {
      LockRequest request = new LockRequest(owner, range(owner), random.nextBoolean(), 7);
      return new AcquireLock(caller, targets.followed(targets.any()), request);
    }
    ModelNode file = files.get(random.nextInt(Math.min(FILES, files.size())));
    if (random.nextInt(3) == 0) {
      return new ReleaseLocks(
          caller, MetadataFixture.NAMESPACE, new InodeId(file.id), owner, range(owner));
    }
    LockRequest request = new LockRequest(owner, range(owner), random.nextInt(3) == 0, 7);
    return new AcquireLock(caller, targets.target(file), request);
  }

  private Lock.Owner owner(long session) {
    long ownerSession = random.nextInt(30) == 0 ? ModelLocks.UNKNOWN_SESSION : session;
    Lock.Kind kind = random.nextInt(4) == 0 ? Lock.Kind.FILE : Lock.Kind.RANGE;
    return new Lock.Owner(ownerSession, kind, random.nextInt(OWNERS));
  }

  private Lock.Range range(Lock.Owner owner) {
    if (owner.kind() == Lock.Kind.FILE || random.nextInt(8) == 0) {
      return Lock.Range.ALL;
    }
    int first = random.nextInt(ModelLocks.BYTES);
    int span = random.nextInt(ModelLocks.BYTES - first);
    return ModelLocks.range(first, first + (random.nextBoolean() ? span : span / 4));
  }
}
