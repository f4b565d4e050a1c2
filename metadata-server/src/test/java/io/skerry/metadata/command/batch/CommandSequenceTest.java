package io.skerry.metadata.command.batch;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.CreateEntry;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.MakeNode;
import io.skerry.metadata.command.fs.MakeSymbolicLink;
import io.skerry.metadata.command.fs.NamespaceCommand;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.fs.SetExactAttributes;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.OutcomeRecord;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.rules.inode.ExactAttributes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// A sequence behaves like its steps submitted one by one, under a single request number.
class CommandSequenceTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final long session = fixture.openSession(ALICE);

  private Submission submission(List<ClientCommand> steps) {
    return new Submission(
        ALICE,
        Optional.of(new RequestKey(session, 1, 1, 0)),
        new CommandSequence(NAMESPACE, steps));
  }

  private List<Outcome> run(List<ClientCommand> steps) {
    return CommandSequence.stepOutcomes((Outcome.Done) fixture.submit(submission(steps)));
  }

  private static MakeDirectory mkdir(String path) {
    return new MakeDirectory(1, ALICE, at(path), Mode.of(0777));
  }

  private static ClientCommand randomStep(Random random, long now) {
    List<String> paths = List.of("a", "b", "c", "a/a", "b/a", "q/a", "q/b", "q/c", "q/a/a");
    FileTarget target = at(paths.get(random.nextInt(paths.size())));
    FileTarget other = at(paths.get(random.nextInt(paths.size())));
    Caller caller = random.nextInt(5) == 0 ? BOB : ALICE;
    ExactAttributes attributes = ExactAttributes.ofMode(0300 | random.nextInt(02000));
    if (random.nextInt(4) == 0) {
      return new SetExactAttributes(now, caller, target, attributes);
    }
    NamespaceCommand create =
        switch (random.nextInt(8)) {
          case 0 -> new MakeDirectory(now, caller, target, Mode.of(0));
          case 1, 2 -> new MakeLink(now, caller, other, target);
          case 3, 4 -> new MakeSymbolicLink(now, caller, target, "q");
          default -> new MakeNode(now, caller, target, FileType.FIFO, Mode.of(0), 0);
        };
    return new CreateEntry(
        now,
        caller,
        create,
        random.nextBoolean() ? Optional.of(target) : Optional.empty(),
        create instanceof MakeLink ? Optional.empty() : Optional.of(attributes));
  }

  @Test
  void rowsAndEventsEqualThoseOfSingleCommands() {
    fixture.runOk(mkdir("q"));
    fixture.runOk(new SetDirectoryQuota(ADMIN, at("q"), new Namespace.Quota(0, 3)));
    Set<ErrorCode> seen = new HashSet<>();
    for (int seed = 0; seed < 30; seed++) {
      Random random = new Random(seed);
      Batch single = new Batch(fixture.store());
      List<ClientCommand> steps = new ArrayList<>();
      List<Outcome> expected = new ArrayList<>();
      for (int i = 0; i < 80; i++) {
        steps.add(randomStep(random, i));
        expected.add(single.execute(new Submission(ALICE, Optional.empty(), steps.getLast())));
        if (expected.getLast() instanceof Outcome.Rejected rejected) {
          seen.add(rejected.code());
        }
      }
      Batch combined = new Batch(fixture.store());
      var outcome = (Outcome.Done) combined.execute(submission(steps));
      assertEquals(expected, CommandSequence.stepOutcomes(outcome), "seed " + seed);
      List<Change> changes = combined.changes();
      changes.removeIf(it ->
          it instanceof Change.Put put
              && (put.row() instanceof OutcomeRecord || put.row() instanceof Session));
      assertEquals(single.changes(), changes, "seed " + seed);
    }
    assertTrue(seen.containsAll(Set.of(ErrorCode.QUOTA_EXCEEDED, ErrorCode.NOT_PERMITTED)));
  }

  @Test
  void retryReturnsTheFirstOutcomeOfEveryStep() {
    List<ClientCommand> steps = List.of(mkdir("a/b"), mkdir("a"), mkdir("a"));
    List<Outcome> first = run(steps);
    assertEquals(Outcome.done(fixture.stat("a").id().value()), first.get(1));
    assertEquals(first, run(steps));
    assertFalse(fixture.exists("a/b"));
  }

  @Test
  void conflictWithDelegationDefersAllSteps() {
    Batch batch =
        new Batch(
            fixture.store(),
            OpenFileLeases.NONE,
            Optional.empty(),
            changes -> changes.changed(Table.DENTRY).size() < 2);
    assertEquals(Optional.empty(), batch.tryExecute(submission(List.of(mkdir("a"), mkdir("b")))));
    assertEquals(List.of(), batch.changes());
  }

  @Test
  void stopsAtTheWorkLimit() {
    List<ClientCommand> steps = new ArrayList<>();
    for (int depth = 1; depth <= CommandSequence.MAX_STEPS; depth++) {
      steps.add(mkdir("d/".repeat(depth)));
    }
    int executed = run(steps).size();
    assertTrue(executed < steps.size());
    assertTrue(fixture.exists("d/".repeat(executed)));
    assertFalse(fixture.exists("d/".repeat(executed + 1)));
  }

  @Test
  void stopsAfterAFileThatCannotBeInline() {
    Outcome rejected = Outcome.rejected(ErrorCode.NOT_INLINE, "full");
    assertEquals(
        List.of(rejected),
        run(List.of(new RejectedStep(ErrorCode.NOT_INLINE, "full"), mkdir("a"))));
    assertFalse(fixture.exists("a"));
  }
}
