package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.NamespaceCommand;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.namespace.Namespace.Quota;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.rules.lock.LockRequest;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;

/// Drives a simulation to limits that random commands do not reach: quotas, locks per file and
/// links per file.
final class SimulatedLimits {
  /// Generates and executes single commands, without request deduplication.
  interface Leader {
    /// Returns a random user command.
    NamespaceCommand randomCommand();

    /// Returns the changes that a command would make, without committing them.
    List<Change> dryRun(Command command);

    Outcome execute(Command command);

    /// Commits a row directly.
    void put(Row row);
  }

  /// An increase in quota usage that a command would cause.
  ///
  /// @param used the usage after the command
  /// @param setter builds the command that sets the quota
  /// @param original the limits to restore afterwards
  private record Growth(
      OutcomeCoverage.Limit limit, long used, Function<Quota, Command> setter, Quota original) {
    Command allowing(long amount) {
      return setter.apply(limit.isByteLimit() ? new Quota(amount, 0) : new Quota(0, amount));
    }
  }

  private final Random random;
  private final MetadataFixture fixture;
  private final ModelTree model;
  private final Leader leader;
  private final OutcomeCoverage coverage;

  /// The session that has exhausted the lock limit of a file, or 0.
  private long lockSession;

  SimulatedLimits(
      Random random,
      MetadataFixture fixture,
      ModelTree model,
      Leader leader,
      OutcomeCoverage coverage) {
    this.random = random;
    this.fixture = fixture;
    this.model = model;
    this.leader = leader;
    this.coverage = coverage;
  }

  void step() {
    if (!model.sessions.quotaExhausted && random.nextInt(4) == 0) {
      checkQuotaBoundary(leader.randomCommand());
    }
    if (random.nextInt(200) == 0) {
      files().stream()
          .filter(file -> file.deletedTreeLinks == 0)
          .findFirst()
          .ifPresent(this::checkLinkLimit);
    }
    if (lockSession == 0 && random.nextInt(1_500) == 0) {
      // Random lock commands also target the first file.
      files().stream().findFirst().ifPresent(this::exhaustLocks);
    } else if (lockSession != 0 && random.nextInt(30) == 0) {
      releaseLocks();
    }
  }

  private List<ModelNode> files() {
    return new ModelSnapshot(model).of(FileType.REGULAR);
  }

  /// Checks that a command that increases usage fails if the quota is short by one and is accepted
  /// if it is exact, and that quotas do not affect other commands. The model cannot predict usage
  /// during purges, so it is read from the rows, which [StateCheck] verifies.
  private void checkQuotaBoundary(NamespaceCommand command) {
    List<Growth> growths = growths(command);
    if (growths.isEmpty()) {
      runOk(setNamespaceQuota(new Quota(1, 1)));
      executeAndCompare(command);
      runOk(setNamespaceQuota(Quota.NONE));
      return;
    }
    // Few commands add bytes below a directory quota, so each of them is used for that limit.
    Growth growth =
        growths.stream()
            .filter(it -> it.limit() == OutcomeCoverage.Limit.DIRECTORY_BYTES)
            .findFirst()
            .orElse(growths.get(random.nextInt(growths.size())));
    // A limit of 0 means unlimited, and a quota cannot be set on a deleted directory.
    if (growth.used() > 1
        && leader.execute(growth.allowing(growth.used() - 1)) instanceof Outcome.Done) {
      assertEquals(
          Optional.of(ErrorCode.QUOTA_EXCEEDED),
          ModelTree.errorOf(leader.execute(command)),
          () -> command + " under " + growth);
      coverage.recordExhausted(growth.limit());
      runOk(growth.allowing(growth.used()));
      executeAndCompare(command);
      runOk(growth.setter().apply(growth.original()));
    }
  }

  private List<Growth> growths(NamespaceCommand command) {
    List<Growth> growths = new ArrayList<>();
    for (Change change : leader.dryRun(command)) {
      if (change instanceof Change.Put(Counter after)) {
        growth(after).ifPresent(growths::add);
      } else if (change instanceof Change.Put(DirectoryQuota after)) {
        fixture
            .store()
            .get(after.key())
            .ifPresent(before -> growths.addAll(growths(before, after)));
      }
    }
    return growths;
  }

  private Optional<Growth> growth(Counter after) {
    boolean bytes = after.kind() == Counter.Kind.BYTES_LIVE;
    long before = fixture.store().get(after.key()).map(Counter::value).orElse(0L);
    if ((!bytes && after.kind() != Counter.Kind.INODES_LIVE) || after.value() <= before) {
      return Optional.empty();
    }
    OutcomeCoverage.Limit limit =
        bytes ? OutcomeCoverage.Limit.NAMESPACE_BYTES : OutcomeCoverage.Limit.NAMESPACE_INODES;
    return Optional.of(
        new Growth(limit, after.value(), SimulatedLimits::setNamespaceQuota, Quota.NONE));
  }

  private static List<Growth> growths(DirectoryQuota before, DirectoryQuota after) {
    FileTarget directory = new FileTarget(MetadataFixture.NAMESPACE, after.directory(), List.of());
    Function<Quota, Command> setter =
        to -> new SetDirectoryQuota(MetadataFixture.ADMIN, directory, to);
    List<Growth> growths = new ArrayList<>();
    if (after.bytes() > before.bytes()) {
      growths.add(
          new Growth(
              OutcomeCoverage.Limit.DIRECTORY_BYTES, after.bytes(), setter, before.limits()));
    }
    if (after.inodes() > before.inodes()) {
      growths.add(
          new Growth(
              OutcomeCoverage.Limit.DIRECTORY_INODES, after.inodes(), setter, before.limits()));
    }
    return growths;
  }

  private static Command setNamespaceQuota(Quota quota) {
    return NamespaceUpdates.quota(MetadataFixture.ADMIN, "demo", quota);
  }

  /// Checks that a file accepts its last allowed link and rejects the next. The other links exist
  /// only in the link count, temporarily, because real rows would slow down every traversal.
  private void checkLinkLimit(ModelNode file) {
    setFakeLinks(file, ModelTree.MAX_LINKS - 1 - file.parents.size());
    InodeId parent = new InodeId(file.parents.get(0).id);
    for (int i = 0; i < 2; i++) {
      long now = fixture.tick();
      FileTarget target =
          new FileTarget(MetadataFixture.NAMESPACE, parent, List.of(new Name("l" + now)));
      executeAndCompare(new MakeLink(now, MetadataFixture.ADMIN, byId(file), target));
    }
    setFakeLinks(file, 0);
  }

  private void setFakeLinks(ModelNode file, int count) {
    Inode row =
        fixture
            .store()
            .get(Inode.key(MetadataFixture.NAMESPACE, new InodeId(file.id)))
            .orElseThrow();
    leader.put(row.withLinks(row.links() - file.fakeLinks + count));
    file.fakeLinks = count;
  }

  /// Acquires shared locks on every second byte, for successive owners, until the limit is reached.
  /// Bytes with an exclusive lock are skipped.
  private void exhaustLocks(ModelNode file) {
    lockSession =
        runOk(new OpenSession(MetadataFixture.ADMIN, fixture.nowMillis(), false)).ids().get(0);
    for (int i = 0; i < 4 * ModelLocks.MAX_LOCKS_PER_FILE; i += 2) {
      Lock.Owner owner = new Lock.Owner(lockSession, Lock.Kind.RANGE, i / ModelLocks.BYTES);
      int offset = i % ModelLocks.BYTES;
      LockRequest request =
          new LockRequest(owner, ModelLocks.range(offset, offset), /* exclusive= */ false, 7);
      Optional<ErrorCode> code =
          executeAndCompare(new AcquireLock(MetadataFixture.ADMIN, byId(file), request));
      if (code.equals(Optional.of(ErrorCode.TOO_MANY_LOCKS))) {
        return;
      }
    }
  }

  private void releaseLocks() {
    while (runOk(new EndSession(Caller.SERVICE, lockSession, fixture.nowMillis())).ids().get(0)
        == 1) {
      // Locks are released first, which can take several steps.
    }
    model.locks.endSession(lockSession);
    lockSession = 0;
  }

  private static FileTarget byId(ModelNode file) {
    return new FileTarget(MetadataFixture.NAMESPACE, new InodeId(file.id), List.of());
  }

  /// Executes a command and asserts that the model predicts the same outcome.
  private Optional<ErrorCode> executeAndCompare(NamespaceCommand command) {
    Outcome outcome = leader.execute(command);
    Optional<ErrorCode> code = ModelTree.errorOf(outcome);
    assertEquals(model.execute(command, outcome), code, () -> command + " returned " + outcome);
    code.ifPresent(coverage::recordError);
    return code;
  }

  private Outcome.Done runOk(Command command) {
    return assertInstanceOf(Outcome.Done.class, leader.execute(command), command::toString);
  }
}
