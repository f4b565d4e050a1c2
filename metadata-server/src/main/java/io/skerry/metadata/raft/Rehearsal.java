package io.skerry.metadata.raft;

import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.command.AdoptRoot;
import io.skerry.metadata.command.Batch;
import io.skerry.metadata.command.Caller;
import io.skerry.metadata.command.ChunkDemand;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.CreateFile;
import io.skerry.metadata.command.FileTarget;
import io.skerry.metadata.command.MakeDirectory;
import io.skerry.metadata.command.Mode;
import io.skerry.metadata.command.OpenSession;
import io.skerry.metadata.command.RemoveDirectory;
import io.skerry.metadata.command.RequestKey;
import io.skerry.metadata.command.Submission;
import io.skerry.metadata.command.Unlink;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.WrappedKey;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.raft.delegation.DelegationTable;
import io.skerry.metadata.raft.delegation.ReadSet;
import io.skerry.metadata.state.Holds;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Executes the usual commands once over no rows, and throws the result away. A follower never runs
/// that code, and Java would load and link it while everybody waits for the new leader (ADR 0113).
public final class Rehearsal {
  private static final int NAMESPACE = 1;
  private static final int GROUP = 1;
  private static final int KEY_BYTES = 40;
  private static final String NAME = "rehearsal";
  private static final Caller CALLER = new Caller("user/" + NAME, 1, 1, List.of(), false);

  private Rehearsal() {}

  /// Touches no group and no disk.
  ///
  /// @throws IllegalStateException if a rule refuses, which is a bug
  public static void run() {
    StateReader nothing = new NoRows();
    DelegationTable delegations = new DelegationTable(System::nanoTime, Runnable::run, 0);
    delegations.lead(1, Duration.ZERO);
    Batch batch = new Batch(nothing, Holds.NONE, Optional.empty(), delegations.flight());
    done(batch, Optional.empty(), founding());
    long session = done(batch, Optional.empty(), new OpenSession(CALLER, 1)).ids().getFirst();
    long number = 0;
    for (Command command : commands()) {
      number++;
      done(batch, Optional.of(new RequestKey(session, number, number, 0)), command);
    }
    var entry = LogEntryCodec.entry(new GroupIdentity(NAME, GROUP, 1), batch.changes());
    var _ = LogEntryCodec.encode(entry);
    entry.changes().stream()
        .filter(change -> !change.delete())
        .forEach(change -> RowCodec.decode(change.table(), change.body()));
    try {
      new Lookup(CALLER, at("kept")).answer(new ReadSet(batch.over(nothing).orElseThrow()));
    } catch (RejectedException e) {
      throw new IllegalStateException("a rehearsed look was refused", e);
    }
  }

  private static Command founding() {
    Namespace.Policy policy = new Namespace.Policy(1, 1, 1 << 16, 1 << 24);
    Namespace namespace =
        new Namespace(NAMESPACE, NAME, 1, 1, 0755, GROUP, policy, new byte[KEY_BYTES], 1);
    ClusterIdentity cluster = new ClusterIdentity(NAME, 1, FormatLevel.supported(), 1);
    return new AdoptRoot(1, GROUP, cluster, 1, List.of(), List.of(), List.of(namespace));
  }

  private static List<Command> commands() {
    Mode mode = Mode.of(0755);
    CreateFile.Empty empty =
        new CreateFile.Empty(
            new WrappedKey(1, new byte[KEY_BYTES]), new ChunkDemand(0, 0, 0, List.of(), 0));
    return List.of(
        new MakeDirectory(1, CALLER, at("kept"), mode),
        new MakeDirectory(2, CALLER, at("directory"), mode),
        new RemoveDirectory(3, CALLER, at("directory")),
        new CreateFile(4, CALLER, at("file"), mode, empty),
        new Unlink(5, CALLER, at("file")));
  }

  private static FileTarget at(String name) {
    return new FileTarget(NAMESPACE, InodeId.ROOT, List.of(new Name(name)));
  }

  private static Outcome.Done done(Batch batch, Optional<RequestKey> request, Command command) {
    return switch (batch.execute(new Submission(CALLER, request, command))) {
      case Outcome.Done done -> done;
      case Outcome.Rejected rejected ->
          throw new IllegalStateException("a rehearsed command was refused: " + rejected);
    };
  }

  /// The state before the first command.
  private static final class NoRows implements StateReader {
    @Override
    public <R extends Row> Optional<R> get(RowKey<R> key) {
      return Optional.empty();
    }

    @Override
    public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
      return List.of();
    }
  }
}
