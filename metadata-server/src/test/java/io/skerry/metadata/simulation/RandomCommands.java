package io.skerry.metadata.simulation;

import io.skerry.metadata.command.MetadataFixture;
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
import io.skerry.metadata.model.namespace.Namespace;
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

/// Generates random commands, most of which are valid for the current model tree.
final class RandomCommands {
  private static final List<Integer> DIRECTORY_MODES =
      List.of(0777, 0777, 0775, 0755, 01777, 02775, 0700);
  private static final List<Integer> FILE_MODES = List.of(0666, 0644, 0664, 0600, 04755, 02775);

  private static final List<FileType> SPECIAL =
      List.of(FileType.FIFO, FileType.FIFO, FileType.SOCKET, FileType.CHARACTER_DEVICE);

  /// Quotas that are never exhausted. [SimulatedLimits] sets tight ones.
  private static final List<Namespace.Quota> QUOTAS =
      List.of(
          new Namespace.Quota(1L << 40, 0), new Namespace.Quota(0, 1L << 40), Namespace.Quota.NONE);

  /// Node count above which subtrees are deleted, to keep full traversals fast.
  private static final int PRUNE_THRESHOLD = 300;

  private final Random random;
  private final ModelTree model;
  private final MetadataFixture fixture;
  private final RandomLocks locks;
  private final RandomTrash trash;
  private ModelSnapshot snapshot;
  private RandomTargets targets;

  RandomCommands(Random random, ModelTree model, MetadataFixture fixture) {
    this.random = random;
    this.model = model;
    this.fixture = fixture;
    this.locks = new RandomLocks(random);
    this.trash = new RandomTrash(random, model.trash);
    snapshot = new ModelSnapshot(model);
    targets = new RandomTargets(random, snapshot, MetadataFixture.ALICE);
  }

  /// Takes a new snapshot of the model tree.
  void refresh() {
    snapshot = new ModelSnapshot(model);
  }

  NamespaceCommand next(Caller caller, long session) {
    targets = new RandomTargets(random, snapshot, caller);
    long now = fixture.tick();
    if (snapshot.all.size() > PRUNE_THRESHOLD && chance(4)) {
      return new DeleteTree(now, caller, targets.ofType(FileType.DIRECTORY));
    }
    return switch (random.nextInt(35)) {
      case 0, 1, 2 -> new MakeDirectory(now, caller, targets.newPath(), mode(DIRECTORY_MODES));
      case 3, 4, 5, 6 ->
          new CreateFile(
              now,
              caller,
              chance(10) ? targets.followed(targets.newPath()) : targets.newPath(),
              mode(FILE_MODES),
              initialData(session));
      case 7 -> symbolicLink(now, caller);
      case 8, 9, 10, 11 -> commit(now, caller, session);
      case 12 ->
          new OpenForWrite(
              now,
              caller,
              targets.followed(targets.ofType(FileType.REGULAR)),
              fixture.key(),
              allocation(session));
      case 13 ->
          new Truncate(
              now, caller, targets.followed(targets.ofType(FileType.REGULAR)), size(), session);
      case 14, 15 -> rename(now, caller);
      case 16 ->
          new Unlink(now, caller, chance(6) ? targets.any() : targets.ofType(FileType.REGULAR));
      case 17 -> new RemoveDirectory(now, caller, targets.emptyDirectory());
      case 18 ->
          chance(3)
              ? new DeleteTree(now, caller, targets.any(), /* skipTrash= */ chance(4))
              : new Unlink(now, caller, targets.ofType(FileType.SYMBOLIC_LINK));
      case 19, 20, 21 -> dataCommand(now, caller, session);
      case 22, 23, 24, 25 -> attributeCommand(now, caller);
      case 26 -> chance(4) ? release(caller, session) : relaxPermissions(now, caller);
      case 27 -> chance(2) ? relaxPermissions(now, caller) : close(caller, session);
      case 28, 29, 30 -> locks.next(caller, session, snapshot, targets);
      case 31, 32 -> trash.next(now, caller, targets);
      default ->
          new SetAttributes(
              now,
              caller,
              chance(6) ? targets.followed(targets.ownedNonRoot()) : targets.ownedNonRoot(),
              attributes());
    };
  }

  private NamespaceCommand close(Caller caller, long session) {
    List<InodeId> inodes =
        snapshot.of(FileType.REGULAR).stream()
            .filter(node -> chance(4))
            .map(node -> new InodeId(node.id))
            .toList();
    return new CloseForWrite(caller, session, MetadataFixture.NAMESPACE, inodes);
  }

  /// Also releases the predecessor of each ID, which may be committed or belong to another session.
  private NamespaceCommand release(Caller caller, long session) {
    List<ChunkId> chunks =
        someAllocatedChunks(session).stream()
            .flatMap(id -> Stream.of(id - 1, id))
            .map(number -> ChunkId.of(MetadataFixture.INCARNATION, 1, number))
            .toList();
    List<Long> keys =
        model.sessions.keys(session).stream()
            .limit(1)
            .flatMap(id -> Stream.of(id - 1, id))
            .toList();
    return new ReleaseAllocations(
        fixture.nowMillis(), caller, session, MetadataFixture.NAMESPACE, chunks, keys);
  }

  private long size() {
    return chance(30) ? CommitFile.MAX_FILE_BYTES + 1 : random.nextInt(1_200);
  }

  /// Returns a link, clone, concatenate or punch-hole command.
  private NamespaceCommand dataCommand(long now, Caller caller, long session) {
    FileTarget file = chance(8) ? targets.any() : targets.ofType(FileType.REGULAR);
    return switch (random.nextInt(9)) {
      case 8 ->
          new CloneTree(
              now,
              caller,
              chance(8) ? targets.any() : targets.ofType(FileType.DIRECTORY),
              targets.newPath(),
              pick(List.of(0, 022)),
              /* exact= */ false,
              fixture::key);
      case 0 -> {
        int length = chance(4) ? 0 : random.nextInt(300);
        yield new PunchHole(
            now, caller, targets.followed(file), random.nextInt(500), length, session, chance(2));
      }
      case 1, 2 -> new MakeLink(now, caller, file, targets.newPath());
      case 3 ->
          new Concatenate(
              now, caller, targets.followed(file), List.of(targets.fileWithKnownLinks()));
      case 4, 5 -> cloneRange(now, caller, session);
      default ->
          new CloneFile(now, caller, file, targets.newPath(), mode(FILE_MODES), fixture.key());
    };
  }

  /// Usually clones a valid range, sometimes within one file.
  private CloneRange cloneRange(long now, Caller caller, long session) {
    List<ModelNode> nonEmpty = snapshot.matching(node -> node.bytes.length > 1);
    ModelNode node = nonEmpty.isEmpty() ? model.root : targets.node(nonEmpty);
    int offset = random.nextInt(Math.max(1, node.bytes.length));
    int length = 1 + random.nextInt(Math.max(1, node.bytes.length - offset + (chance(8) ? 9 : 0)));
    FileTarget source = chance(4) ? targets.byId(node) : targets.target(node);
    FileTarget target = chance(6) ? targets.target(node) : targets.ofType(FileType.REGULAR);
    int to = random.nextInt(900);
    return new CloneRange(
        now,
        caller,
        targets.followed(source),
        offset,
        length,
        targets.followed(target),
        to,
        session);
  }

  /// Makes a restricted directory accessible to all users, so that they do not lock each other out.
  private NamespaceCommand relaxPermissions(long now, Caller caller) {
    List<ModelNode> restricted = snapshot.restrictedDirectories(caller);
    if (restricted.isEmpty()) {
      return new MakeDirectory(now, caller, targets.newPath(), Mode.of(0777));
    }
    // Prefer the first entries, because most directories are blocked by an ancestor.
    ModelNode node = restricted.get(Math.min(random.nextInt(4), restricted.size() - 1));
    FileTarget target = new FileTarget(MetadataFixture.NAMESPACE, new InodeId(node.id), List.of());
    if (!node.acl.isEmpty()) {
      return new SetAcl(now, caller, target, /* isDefault= */ false, List.of());
    }
    OptionalInt none = OptionalInt.empty();
    OptionalLong noTime = OptionalLong.empty();
    AttributeChange open =
        new AttributeChange(OptionalInt.of(0777), none, none, noTime, noTime, false, false);
    return new SetAttributes(now, caller, target, open);
  }

  /// Returns a command for a special file, quota, ACL or extended attribute.
  private NamespaceCommand attributeCommand(long now, Caller caller) {
    RandomAttributes attributes = new RandomAttributes(random, snapshot, targets);
    return switch (random.nextInt(6)) {
      case 0 ->
          chance(2)
              ? new SetDirectoryQuota(caller, targets.ofType(FileType.DIRECTORY), pick(QUOTAS))
              : new MakeNode(
                  now, caller, targets.newPath(), pick(SPECIAL), mode(FILE_MODES), 5L << 32 | 1);
      case 1, 2 -> attributes.setAcl(now, caller);
      case 3 -> attributes.remove(now, caller);
      default -> attributes.set(now, caller);
    };
  }

  private Mode mode(List<Integer> modes) {
    return new Mode(pick(modes), chance(4) ? 022 : 0);
  }

  private Rename rename(long now, Caller caller) {
    Rename.RenameMode mode = chance(6) ? Rename.RenameMode.NO_REPLACE : Rename.RenameMode.REPLACE;
    if (chance(4)) {
      return new Rename(now, caller, targets.any(), targets.any(), Rename.RenameMode.EXCHANGE);
    }
    return new Rename(
        now, caller, targets.any(), chance(3) ? targets.any() : targets.newPath(), mode);
  }

  /// Returns a command for a symbolic link whose target is absolute, relative, `..`, dangling, too
  /// long or in another namespace.
  private MakeSymbolicLink symbolicLink(long now, Caller caller) {
    String path = targets.any().names().stream().map(Name::value).collect(Collectors.joining("/"));
    String linkTarget =
        switch (random.nextInt(8)) {
          case 0 -> chance(4) ? "x".repeat(4_097) : "some/where";
          case 1 -> "..";
          case 2 -> "/elsewhere/x";
          case 3 -> "./" + targets.name();
          default -> "/demo/" + (path.isEmpty() ? "." : path);
        };
    return new MakeSymbolicLink(now, caller, targets.newPath(), linkTarget);
  }

  private AllocationRequest allocation(long session) {
    return new AllocationRequest(session, random.nextInt(4), random.nextLong(), List.of(), 0);
  }

  private NamespaceCommand commit(long now, Caller caller, long session) {
    List<ModelNode> files = snapshot.of(FileType.REGULAR);
    if (files.isEmpty()) {
      return new Unlink(now, caller, targets.newPath());
    }
    List<ModelNode> owned = files.stream().filter(node -> node.uid == caller.uid()).toList();
    List<ModelNode> unlinked = chance(8) ? snapshot.unlinkedFiles() : List.of();
    ModelNode file =
        !unlinked.isEmpty() ? pick(unlinked) : pick(owned.isEmpty() || chance(5) ? files : owned);
    long version = chance(4) ? file.version + (chance(3) ? 1 : 0) : 0;
    return new CommitFile(
        now,
        caller,
        session,
        MetadataFixture.NAMESPACE,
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
    for (long number : someAllocatedChunks(session)) {
      int length = 1 + random.nextInt(200);
      ChunkId chunk = ChunkId.of(MetadataFixture.INCARNATION, 1, number);
      int replicas = chance(40) ? 1 : 2 + random.nextInt(2);
      // Mostly inline below the threshold. The existing file may still be too large.
      boolean inline = offset + length <= model.sessions.inlineBytes ? !chance(3) : chance(60);
      chunks.add(
          inline
              ? MetadataFixture.inline(chunk, offset, length)
              : maybeWithStaleReceipt(
                  fixture.writtenChunk(session, chunk, offset, length, replicas)));
      offset += length + (chance(2) ? 0 : random.nextInt(100));
    }
    if (chance(40)) {
      ChunkId unallocated = ChunkId.of(MetadataFixture.INCARNATION, 1, 1L << 40);
      chunks.add(fixture.writtenChunk(session, unallocated, offset, 5, 2));
    }
    return chunks.isEmpty() || !chance(3) ? chunks : scattered(chunks, offset + 5);
  }

  /// Maps the middle third of one chunk to an offset after all chunks.
  private List<NewChunk> scattered(List<NewChunk> chunks, long end) {
    int index = random.nextInt(chunks.size());
    NewChunk chunk = chunks.get(index);
    int third = chunk.length() / 3;
    if (third > 0) {
      NewChunk.ExtentMapping middle = new NewChunk.ExtentMapping(third, end + random.nextInt(3));
      NewChunk.ExtentMapping tail = new NewChunk.ExtentMapping(2 * third, chunk.offset() + third);
      chunks.set(index, chunk.withMappings(List.of(middle, tail)));
    }
    return chunks;
  }

  /// Occasionally replaces a receipt with one from a node that has left the placement group.
  private NewChunk maybeWithStaleReceipt(NewChunk chunk) {
    if (!chance(40)) {
      return chunk;
    }
    List<ChunkReceipt> receipts = new ArrayList<>(chunk.receipts());
    ChunkReceipt original = receipts.removeLast();
    receipts.add(
        new ChunkReceipt(
            original.incarnation(),
            original.pg(),
            original.epoch() - 1,
            ModelSessions.FORMER_NODE,
            original.chunk(),
            original.length(),
            original.checksum()));
    return new NewChunk(chunk.offset(), chunk.chunk(), chunk.length(), receipts);
  }

  /// Returns the initial data of a new file: none, or chunks written in advance.
  private CreateFile.InitialData initialData(long session) {
    List<Long> keys = List.copyOf(model.sessions.keys(session));
    if (keys.isEmpty() || chance(2)) {
      return new CreateFile.Empty(fixture.key(), allocation(session));
    }
    long key = chance(30) ? 1L << 40 : pick(keys);
    return new CreateFile.Content(
        session, key, newChunks(session), OptionalLong.empty(), /* keepOpen= */ false);
  }

  private List<Long> someAllocatedChunks(long session) {
    return model.sessions.chunks(session).stream().limit(random.nextInt(4)).toList();
  }

  private AttributeChange attributes() {
    OptionalInt none = OptionalInt.empty();
    boolean setsMtime = chance(3);
    boolean touch = !setsMtime && chance(2);
    return new AttributeChange(
        chance(2) ? OptionalInt.of(pick(chance(2) ? DIRECTORY_MODES : FILE_MODES)) : none,
        chance(10) ? OptionalInt.of(1000 + random.nextInt(2)) : none,
        chance(4) ? OptionalInt.of(chance(2) ? 3000 : 1000) : none,
        OptionalLong.empty(),
        setsMtime ? OptionalLong.of(random.nextInt(1_000_000)) : OptionalLong.empty(),
        touch,
        touch && !chance(4));
  }

  private boolean chance(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }

  private <T> T pick(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }
}
