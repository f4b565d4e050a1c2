package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.NamespaceCommand;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.DirectoryQuota;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Lock;
import io.skerry.metadata.model.Namespace.Quota;
import io.skerry.metadata.model.Row;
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

/// Brings a simulation to the limits that chance alone does not reach: quotas, the locks of a file
/// and its names.
final class SimulatedLimits {
  /// How commands are made and carried out, one by one and outside of any request.
  interface Leader {
    /// One like all others.
    NamespaceCommand draw();

    /// What it would change now.
    List<Change> foresee(Command command);

    Outcome execute(Command command);

    /// Commits a row that no command has made.
    void put(Row row);
  }

  /// A quota under which a command would add something.
  ///
  /// @param used afterwards
  /// @param setting makes the command that sets its limits
  /// @param usual its limits at other times
  private record Growth(
      Tally.Limit limit, long used, Function<Quota, Command> setting, Quota usual) {
    Command allowing(long amount) {
      return setting.apply(limit.ofBytes() ? new Quota(amount, 0) : new Quota(0, amount));
    }
  }

  private final Random random;
  private final Scene fixture;
  private final ModelTree model;
  private final Leader leader;
  private final Tally tally;

  /// The session that has as many locks on a file as there can be; 0 for none.
  private long crowd;

  SimulatedLimits(Random random, Scene fixture, ModelTree model, Leader leader, Tally tally) {
    this.random = random;
    this.fixture = fixture;
    this.model = model;
    this.leader = leader;
    this.tally = tally;
  }

  void step() {
    if (!model.sessions.full && random.nextInt(4) == 0) {
      underQuota(leader.draw());
    }
    if (random.nextInt(200) == 0) {
      files().stream().filter(file -> file.hidden == 0).findFirst().ifPresent(this::lastNames);
    }
    if (crowd == 0 && random.nextInt(3_000) == 0) {
      files().stream().findFirst().ifPresent(this::crowd); // where others want locks, too
    } else if (crowd != 0 && random.nextInt(30) == 0) {
      disperse();
    }
  }

  private List<ModelNode> files() {
    return new Living(model).of(FileType.REGULAR);
  }

  /// What adds something is refused by a quota that is short by one, and done under one that just
  /// suffices. Nothing else is refused by any. The model cannot say how much is used while purges
  /// go on; the rows say it, and [StateCheck] counts after them.
  private void underQuota(NamespaceCommand command) {
    List<Growth> growths = growths(command);
    if (growths.isEmpty()) {
      done(ofNamespace(new Quota(1, 1)));
      compared(command);
      done(ofNamespace(Quota.NONE));
      return;
    }
    Growth growth = growths.get(random.nextInt(growths.size()));
    // 0 is no limit, and a directory that was removed gets none.
    if (growth.used() > 1
        && leader.execute(growth.allowing(growth.used() - 1)) instanceof Outcome.Done) {
      assertEquals(
          Optional.of(ErrorCode.QUOTA_EXCEEDED),
          ModelTree.refusal(leader.execute(command)),
          () -> command + " under " + growth);
      tally.usedUp(growth.limit());
      done(growth.allowing(growth.used()));
      compared(command);
      done(growth.setting().apply(growth.usual()));
    }
  }

  private List<Growth> growths(NamespaceCommand command) {
    List<Growth> growths = new ArrayList<>();
    for (Change change : leader.foresee(command)) {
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
    Tally.Limit limit = bytes ? Tally.Limit.NAMESPACE_BYTES : Tally.Limit.NAMESPACE_INODES;
    return Optional.of(new Growth(limit, after.value(), SimulatedLimits::ofNamespace, Quota.NONE));
  }

  private static List<Growth> growths(DirectoryQuota before, DirectoryQuota after) {
    FileTarget directory = new FileTarget(Scene.NAMESPACE, after.directory(), List.of());
    Function<Quota, Command> setting = to -> new SetDirectoryQuota(Scene.ADMIN, directory, to);
    List<Growth> growths = new ArrayList<>();
    if (after.bytes() > before.bytes()) {
      growths.add(new Growth(Tally.Limit.DIRECTORY_BYTES, after.bytes(), setting, before.limits()));
    }
    if (after.inodes() > before.inodes()) {
      growths.add(
          new Growth(Tally.Limit.DIRECTORY_INODES, after.inodes(), setting, before.limits()));
    }
    return growths;
  }

  private static Command ofNamespace(Quota quota) {
    return NamespaceUpdates.quota(Scene.ADMIN, "demo", quota);
  }

  /// A file gets the last name that it may have, and not one more. The others are only counted for
  /// that time: as rows they would make every look at the tree slow.
  private void lastNames(ModelNode file) {
    pretendNames(file, ModelTree.MAX_LINKS - 1 - file.homes.size());
    InodeId home = new InodeId(file.homes.get(0).id);
    for (int i = 0; i < 2; i++) {
      long now = fixture.tick();
      FileTarget spot = new FileTarget(Scene.NAMESPACE, home, List.of(new Name("l" + now)));
      compared(new MakeLink(now, Scene.ADMIN, number(file), spot));
    }
    pretendNames(file, 0);
  }

  private void pretendNames(ModelNode file, int count) {
    Inode row = fixture.store().get(Inode.key(Scene.NAMESPACE, new InodeId(file.id))).orElseThrow();
    leader.put(row.withLinks(row.links() - file.pretended + count));
    file.pretended = count;
  }

  /// One owner after the other shares every second byte, unless somebody has it for himself.
  private void crowd(ModelNode file) {
    crowd = done(new OpenSession(Scene.ADMIN, fixture.nowMillis())).ids().get(0);
    for (int i = 0; i < 4 * ModelLocks.MAX_FILE; i += 2) {
      Lock.Owner owner = new Lock.Owner(crowd, Lock.Kind.RANGE, i / ModelLocks.BYTES);
      int at = i % ModelLocks.BYTES;
      LockRequest wish =
          new LockRequest(owner, ModelLocks.range(at, at), /* exclusive= */ false, 7);
      Optional<ErrorCode> code = compared(new AcquireLock(Scene.ADMIN, number(file), wish));
      if (code.equals(Optional.of(ErrorCode.TOO_MANY_LOCKS))) {
        return;
      }
    }
  }

  private void disperse() {
    while (done(new EndSession(Caller.SERVICE, crowd, fixture.nowMillis())).ids().get(0) == 1) {
      // Its locks end first.
    }
    model.locks.end(crowd);
    crowd = 0;
  }

  private static FileTarget number(ModelNode file) {
    return new FileTarget(Scene.NAMESPACE, new InodeId(file.id), List.of());
  }

  /// Carries it out, in the model, too.
  private Optional<ErrorCode> compared(NamespaceCommand command) {
    Outcome outcome = leader.execute(command);
    Optional<ErrorCode> code = ModelTree.refusal(outcome);
    assertEquals(model.execute(command, outcome), code, () -> command + " gave " + outcome);
    code.ifPresent(tally::occurred);
    return code;
  }

  private Outcome.Done done(Command command) {
    return assertInstanceOf(Outcome.Done.class, leader.execute(command), command::toString);
  }
}
