package io.skerry.metadata.simulation;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.fs.CloneFile;
import io.skerry.metadata.command.fs.CloneRange;
import io.skerry.metadata.command.fs.CloneTree;
import io.skerry.metadata.command.fs.CloseForWrite;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.Concatenate;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.MakeNode;
import io.skerry.metadata.command.fs.MakeSymbolicLink;
import io.skerry.metadata.command.fs.NamespaceCommand;
import io.skerry.metadata.command.fs.OpenForWrite;
import io.skerry.metadata.command.fs.PunchHole;
import io.skerry.metadata.command.fs.ReleaseAllocations;
import io.skerry.metadata.command.fs.RemoveDirectory;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.SetAcl;
import io.skerry.metadata.command.fs.SetAttributes;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Draws commands that mostly make sense in the model's present tree, and sometimes do not.
final class RandomCommands {
  private static final List<Integer> DIRECTORY_MODES =
      List.of(0777, 0777, 0775, 0755, 01777, 02775, 0700);
  private static final List<Integer> FILE_MODES = List.of(0666, 0644, 0664, 0600, 04755, 02775);

  private static final List<FileType> SPECIAL =
      List.of(FileType.FIFO, FileType.FIFO, FileType.SOCKET, FileType.CHARACTER_DEVICE);

  /// None that a directory ever uses up: [SimulatedLimits] sets those.
  private static final List<Namespace.Quota> QUOTAS =
      List.of(
          new Namespace.Quota(1L << 40, 0), new Namespace.Quota(0, 1L << 40), Namespace.Quota.NONE);

  /// With more of them some are deleted, so that every look at all of them is quick.
  private static final int NODES_MANY = 300;

  private final Random random;
  private final ModelTree model;
  private final Scene fixture;
  private final RandomLocks locks;
  private final RandomTrash trash;
  private Living living;
  private RandomTargets at;

  RandomCommands(Random random, ModelTree model, Scene fixture) {
    this.random = random;
    this.model = model;
    this.fixture = fixture;
    this.locks = new RandomLocks(random);
    this.trash = new RandomTrash(random, model.trash);
    living = new Living(model);
    at = new RandomTargets(random, living, Scene.ALICE);
  }

  /// Looks at the model's tree as it is now.
  void look() {
    living = new Living(model);
  }

  NamespaceCommand next(Caller caller, long session) {
    at = new RandomTargets(random, living, caller);
    long now = fixture.tick();
    if (living.all.size() > NODES_MANY && chance(4)) {
      return new DeleteTree(now, caller, at.some(FileType.DIRECTORY));
    }
    return switch (random.nextInt(35)) {
      case 0, 1, 2 -> new MakeDirectory(now, caller, at.freeSpot(), mode(DIRECTORY_MODES));
      case 3, 4, 5, 6 ->
          new CreateFile(
              now,
              caller,
              chance(10) ? at.followed(at.freeSpot()) : at.freeSpot(),
              mode(FILE_MODES),
              start(session));
      case 7 -> symbolicLink(now, caller);
      case 8, 9, 10, 11 -> commit(now, caller, session);
      case 12 ->
          new OpenForWrite(
              now, caller, at.followed(at.some(FileType.REGULAR)), fixture.key(), demand(session));
      case 13 -> new Truncate(now, caller, at.followed(at.some(FileType.REGULAR)), size(), session);
      case 14, 15 -> rename(now, caller);
      case 16 -> new Unlink(now, caller, chance(6) ? at.any() : at.some(FileType.REGULAR));
      case 17 -> new RemoveDirectory(now, caller, at.emptyDirectory());
      case 18 ->
          chance(3)
              ? new DeleteTree(now, caller, at.any(), /* forGood= */ chance(4))
              : new Unlink(now, caller, at.some(FileType.SYMBOLIC_LINK));
      case 19, 20, 21 -> content(now, caller, session);
      case 22, 23, 24, 25 -> beside(now, caller);
      case 26 -> chance(4) ? release(caller, session) : reopen(now, caller);
      case 27 -> chance(2) ? reopen(now, caller) : close(caller, session);
      case 28, 29, 30 -> locks.next(caller, session, living, at);
      case 31, 32 -> trash.next(now, caller, at);
      default ->
          new SetAttributes(
              now,
              caller,
              chance(6) ? at.followed(at.ownNotRoot()) : at.ownNotRoot(),
              attributes());
    };
  }

  private NamespaceCommand close(Caller caller, long session) {
    List<InodeId> some =
        living.of(FileType.REGULAR).stream()
            .filter(node -> chance(4))
            .map(node -> new InodeId(node.id))
            .toList();
    return new CloseForWrite(caller, session, Scene.NAMESPACE, some);
  }

  /// With the number before each, which may be committed or another session's.
  private NamespaceCommand release(Caller caller, long session) {
    List<ChunkId> chunks =
        mine(session).stream()
            .flatMap(own -> Stream.of(own - 1, own))
            .map(number -> ChunkId.of(Scene.INCARNATION, 1, number))
            .toList();
    List<Long> keys =
        model.sessions.keys(session).stream()
            .limit(1)
            .flatMap(own -> Stream.of(own - 1, own))
            .toList();
    return new ReleaseAllocations(
        fixture.nowMillis(), caller, session, Scene.NAMESPACE, chunks, keys);
  }

  private long size() {
    return chance(30) ? CommitFile.MAX_FILE_BYTES + 1 : random.nextInt(1_200);
  }

  /// New names, holes and other ways to share and give back what is written.
  private NamespaceCommand content(long now, Caller caller, long session) {
    FileTarget file = chance(8) ? at.any() : at.some(FileType.REGULAR);
    return switch (random.nextInt(9)) {
      case 8 ->
          new CloneTree(
              now,
              caller,
              chance(8) ? at.any() : at.some(FileType.DIRECTORY),
              at.freeSpot(),
              pick(List.of(0, 022)),
              chance(2),
              fixture::key);
      case 0 -> {
        int length = chance(4) ? 0 : random.nextInt(300);
        yield new PunchHole(
            now, caller, at.followed(file), random.nextInt(500), length, session, chance(2));
      }
      case 1, 2 -> new MakeLink(now, caller, file, at.freeSpot());
      case 3 -> new Concatenate(now, caller, at.followed(file), List.of(at.unshared()));
      case 4, 5 -> cloneRange(now, caller, session);
      default -> new CloneFile(now, caller, file, at.freeSpot(), mode(FILE_MODES), fixture.key());
    };
  }

  /// Mostly of what is there, now and then within one file.
  private CloneRange cloneRange(long now, Caller caller, long session) {
    List<ModelNode> full = living.those(node -> node.bytes.length > 1);
    ModelNode node = full.isEmpty() ? model.root : at.node(full);
    int offset = random.nextInt(Math.max(1, node.bytes.length));
    int length = 1 + random.nextInt(Math.max(1, node.bytes.length - offset + (chance(8) ? 9 : 0)));
    FileTarget source = chance(4) ? at.number(node) : at.target(node);
    FileTarget target = chance(6) ? at.target(node) : at.some(FileType.REGULAR);
    int to = random.nextInt(900);
    return new CloneRange(
        now, caller, at.followed(source), offset, length, at.followed(target), to, session);
  }

  /// A directory that is closed to some is opened to all, so that they do not lock each other out.
  private NamespaceCommand reopen(long now, Caller caller) {
    List<ModelNode> closed = living.closed(caller);
    if (closed.isEmpty()) {
      return new MakeDirectory(now, caller, at.freeSpot(), Mode.of(0777));
    }
    // Most are closed by what is above them.
    ModelNode node = closed.get(Math.min(random.nextInt(4), closed.size() - 1));
    FileTarget target = new FileTarget(Scene.NAMESPACE, new InodeId(node.id), List.of());
    if (!node.rights.isEmpty()) {
      return new SetAcl(now, caller, target, /* byDefault= */ false, List.of());
    }
    OptionalInt none = OptionalInt.empty();
    OptionalLong never = OptionalLong.empty();
    AttributeChange open =
        new AttributeChange(OptionalInt.of(0777), none, none, never, never, false, false);
    return new SetAttributes(now, caller, target, open);
  }

  /// Special files and what stands beside an inode.
  private NamespaceCommand beside(long now, Caller caller) {
    RandomAttributes attributes = new RandomAttributes(random, living, at);
    return switch (random.nextInt(6)) {
      case 0 ->
          chance(2)
              ? new SetDirectoryQuota(caller, at.some(FileType.DIRECTORY), pick(QUOTAS))
              : new MakeNode(
                  now, caller, at.freeSpot(), pick(SPECIAL), mode(FILE_MODES), 5L << 32 | 1);
      case 1, 2 -> attributes.setAcl(now, caller);
      case 3 -> attributes.remove(now, caller);
      default -> attributes.set(now, caller);
    };
  }

  private Mode mode(List<Integer> modes) {
    return new Mode(pick(modes), chance(4) ? 022 : 0);
  }

  private Rename rename(long now, Caller caller) {
    Rename.RenameMode over = chance(6) ? Rename.RenameMode.NO_REPLACE : Rename.RenameMode.REPLACE;
    if (chance(4)) {
      return new Rename(now, caller, at.any(), at.any(), Rename.RenameMode.EXCHANGE);
    }
    return new Rename(now, caller, at.any(), chance(3) ? at.any() : at.freeSpot(), over);
  }

  /// To something that is there, from the root of the cluster or from the link; to its own
  /// directory; to nothing; or out of the namespace.
  private MakeSymbolicLink symbolicLink(long now, Caller caller) {
    String path = at.any().names().stream().map(Name::value).collect(Collectors.joining("/"));
    String text =
        switch (random.nextInt(8)) {
          case 0 -> chance(4) ? "x".repeat(4_097) : "some/where";
          case 1 -> "..";
          case 2 -> "/elsewhere/x";
          case 3 -> "./" + at.name();
          default -> "/demo/" + (path.isEmpty() ? "." : path);
        };
    return new MakeSymbolicLink(now, caller, at.freeSpot(), text);
  }

  private AllocationRequest demand(long session) {
    return new AllocationRequest(session, random.nextInt(4), random.nextLong(), List.of(), 0);
  }

  private NamespaceCommand commit(long now, Caller caller, long session) {
    List<ModelNode> files = living.of(FileType.REGULAR);
    if (files.isEmpty()) {
      return new Unlink(now, caller, at.freeSpot());
    }
    List<ModelNode> own = files.stream().filter(node -> node.uid == caller.uid()).toList();
    List<ModelNode> nameless = chance(8) ? living.nameless() : List.of();
    ModelNode file =
        !nameless.isEmpty() ? pick(nameless) : pick(own.isEmpty() || chance(5) ? files : own);
    long version = chance(4) ? file.version + (chance(3) ? 1 : 0) : 0;
    return new CommitFile(
        now,
        caller,
        session,
        Scene.NAMESPACE,
        new InodeId(file.id),
        file.key,
        newChunks(session),
        chance(4)
            ? CommitFile.WriteMode.REPLACE
            : chance(3) ? CommitFile.WriteMode.APPEND : CommitFile.WriteMode.OVERWRITE,
        CommitFile.Attributes.NONE,
        version);
  }

  private List<NewChunk> newChunks(long session) {
    List<NewChunk> chunks = new ArrayList<>();
    long offset = random.nextInt(600);
    for (long number : mine(session)) {
      int length = 1 + random.nextInt(200);
      ChunkId chunk = ChunkId.of(Scene.INCARNATION, 1, number);
      int replicas = chance(40) ? 1 : 2 + random.nextInt(2);
      // Mostly where the group keeps it; a file that is there already may be too large all the
      // same.
      boolean inline = offset + length <= model.sessions.inlineBytes ? !chance(3) : chance(60);
      chunks.add(
          inline
              ? Scene.inline(chunk, offset, length)
              : stored(fixture.written(session, chunk, offset, length, replicas)));
      offset += length + (chance(2) ? 0 : random.nextInt(100));
    }
    if (chance(40)) {
      ChunkId foreign = ChunkId.of(Scene.INCARNATION, 1, 1L << 40);
      chunks.add(fixture.written(session, foreign, offset, 5, 2));
    }
    return chunks.isEmpty() || !chance(3) ? chunks : scattered(chunks, offset + 5);
  }

  /// The middle of one chunk lies behind all chunks.
  private List<NewChunk> scattered(List<NewChunk> chunks, long end) {
    int which = random.nextInt(chunks.size());
    NewChunk whole = chunks.get(which);
    int third = whole.length() / 3;
    if (third > 0) {
      NewChunk.ExtentMapping on = new NewChunk.ExtentMapping(third, end + random.nextInt(3));
      NewChunk.ExtentMapping back = new NewChunk.ExtentMapping(2 * third, whole.offset() + third);
      chunks.set(which, whole.withMappings(List.of(on, back)));
    }
    return chunks;
  }

  /// Now and then one of its copies was taken by a node that has left the placement group since.
  private NewChunk stored(NewChunk chunk) {
    if (!chance(40)) {
      return chunk;
    }
    List<ChunkReceipt> receipts = new ArrayList<>(chunk.receipts());
    ChunkReceipt was = receipts.removeLast();
    receipts.add(
        new ChunkReceipt(
            was.incarnation(),
            was.pg(),
            was.epoch() - 1,
            ModelSessions.FORMER_NODE,
            was.chunk(),
            was.length(),
            was.checksum()));
    return new NewChunk(chunk.offset(), chunk.chunk(), chunk.length(), receipts);
  }

  /// Empty, or with what was written before the file has a name.
  private CreateFile.InitialData start(long session) {
    List<Long> keys = List.copyOf(model.sessions.keys(session));
    if (keys.isEmpty() || chance(2)) {
      return new CreateFile.Empty(fixture.key(), demand(session));
    }
    long key = chance(30) ? 1L << 40 : pick(keys);
    return new CreateFile.Content(session, key, newChunks(session), 0);
  }

  private List<Long> mine(long session) {
    return model.sessions.chunks(session).stream().limit(random.nextInt(4)).toList();
  }

  private AttributeChange attributes() {
    OptionalInt none = OptionalInt.empty();
    boolean moves = chance(3);
    boolean now = !moves && chance(2);
    return new AttributeChange(
        chance(2) ? OptionalInt.of(pick(chance(2) ? DIRECTORY_MODES : FILE_MODES)) : none,
        chance(10) ? OptionalInt.of(1000 + random.nextInt(2)) : none,
        chance(4) ? OptionalInt.of(chance(2) ? 3000 : 1000) : none,
        OptionalLong.empty(),
        moves ? OptionalLong.of(random.nextInt(1_000_000)) : OptionalLong.empty(),
        now,
        now && !chance(4));
  }

  private boolean chance(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }

  private <T> T pick(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }
}
