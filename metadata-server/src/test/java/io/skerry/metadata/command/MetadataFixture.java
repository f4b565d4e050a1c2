package io.skerry.metadata.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.erasure.CommitErasureCoding;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.InlineCapacity;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// An in-memory metadata group, with helpers that execute commands against it. It starts with four
/// storage nodes, two placement groups and the namespace `demo`, whose root is owned by alice and
/// world-writable.
public final class MetadataFixture {
  public static final int NAMESPACE = 1;
  public static final long INCARNATION = 77;
  public static final Caller ALICE = new Caller("user/alice", 1000, 1000, List.of(3000), false);
  public static final Caller BOB = new Caller("user/bob", 1001, 1001, List.of(3000), false);
  public static final Caller ADMIN = new Caller("admin/admin", 0, 0, List.of(), true);

  /// A dummy key wrapped by key version 1. Usable as a file key or a namespace key.
  public static final WrappedKey KEY = new WrappedKey(1, new byte[40]);

  private final MemoryStore store = new MemoryStore();
  private OpenFileLeases leases = OpenFileLeases.NONE;
  private long now = 1_000_000_000_000_000L;

  public MetadataFixture() {
    run(clusterMapImport(1));
  }

  /// Creates a fixture that stores files of up to `inlineBytes` inline.
  public MetadataFixture(int inlineBytes) {
    this();
    setInlineThreshold(inlineBytes);
  }

  /// Sets the maximum size of inline files.
  public void setInlineThreshold(int bytes) {
    ImportClusterMap map = clusterMapImport(1);
    List<Namespace> namespaces =
        map.namespaces().stream().map(namespace -> namespace.withInlineBytes(bytes)).toList();
    runOk(new ImportClusterMap(5, 1, map.cluster(), 0, List.of(), List.of(), namespaces));
  }

  public static ImportClusterMap clusterMapImport(int epoch) {
    List<Node> nodes = new ArrayList<>();
    for (int id = 1; id <= 4; id++) {
      Node.Location location = new Node.Location(id % 2 == 0 ? "a" : "b", "r1");
      Node.Space space = new Node.Space(1L << 40, 1L << 39);
      nodes.add(new Node(id, "s" + id, Role.STORAGE, location, "host:" + id, true, space));
    }
    Namespace.Policy policy = new Namespace.Policy(3, 2, 65_536, 16 << 20);
    return new ImportClusterMap(
        5,
        1,
        new ClusterIdentity("test", INCARNATION, FormatLevel.NEWEST, 1),
        epoch,
        nodes,
        List.of(
            new PlacementGroup(1, epoch, List.of(1, 2, 3)),
            new PlacementGroup(2, epoch, List.of(2, 3, 4))),
        List.of(
            new Namespace(NAMESPACE, "demo", 1000, 1000, 0777, 1, policy, new byte[40], 1),
            new Namespace(2, "elsewhere", 1000, 1000, 0777, 2, policy, new byte[40], 1)));
  }

  /// Returns a dummy file key wrapped by the current namespace key.
  public WrappedKey key() {
    int version = store.get(Namespace.key(NAMESPACE)).orElseThrow().keyVersion();
    return new WrappedKey(version, new byte[40]);
  }

  public MemoryStore store() {
    return store;
  }

  /// Sets the open-file leases that subsequent commands see.
  public void setLeases(OpenFileLeases newLeases) {
    leases = newLeases;
  }

  /// Advances the clock by one millisecond and returns the new time in nanoseconds.
  public long tick() {
    now += 1_000_000;
    return now;
  }

  public void advance(Duration time) {
    now += time.toNanos();
  }

  public long nowMillis() {
    return now / 1_000_000;
  }

  /// Executes a command without a session and commits its changes.
  public Outcome run(Command command) {
    return submit(new Submission(Caller.SERVICE, Optional.empty(), command));
  }

  public Outcome submit(Submission submission) {
    Batch batch = new Batch(store, leases);
    Outcome outcome = batch.execute(submission);
    List<Change> changes = batch.changes();
    EffectCheck.check(submission.command(), changes);
    store.commit(store.appliedIndex() + 1, changes);
    return outcome;
  }

  /// Declares an ad hoc command as a file change, so that it can have a request number.
  public static ClientCommand fileChange(Command command) {
    record FileChange(Command command) implements ClientCommand {
      @Override
      public CommandProperties properties() {
        return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
      }

      @Override
      public Outcome execute(Overlay state) throws RejectedException {
        return command.execute(state);
      }
    }
    return new FileChange(command);
  }

  public Outcome.Done runOk(Command command) {
    Outcome outcome = run(command);
    return assertInstanceOf(Outcome.Done.class, outcome, () -> command + ": " + outcome);
  }

  public void assertRejected(ErrorCode expected, Command command) {
    Outcome outcome = run(command);
    Outcome.Rejected rejected =
        assertInstanceOf(
            Outcome.Rejected.class, outcome, () -> command + " succeeded unexpectedly");
    assertEquals(expected, rejected.code(), rejected::message);
  }

  public long openSession(Caller caller) {
    return runOk(new OpenSession(caller, nowMillis(), false)).ids().get(0);
  }

  public static FileTarget at(String path) {
    List<Name> names =
        Arrays.stream(path.split("/", -1)).filter(s -> !s.isEmpty()).map(Name::new).toList();
    return new FileTarget(NAMESPACE, InodeId.ROOT, names);
  }

  public Inode stat(String path) {
    try {
      return new Lookup(ADMIN, at(path)).execute(store);
    } catch (RejectedException e) {
      throw new AssertionError(path + ": " + e.code(), e);
    }
  }

  public boolean exists(String path) {
    try {
      return new Lookup(ADMIN, at(path)).execute(store).links() > 0;
    } catch (RejectedException e) {
      return false;
    }
  }

  public Inode mkdir(Caller caller, String path, int mode) {
    runOk(new MakeDirectory(tick(), caller, at(path), Mode.of(mode)));
    return stat(path);
  }

  /// Creates an empty file.
  public Inode createFile(Caller caller, String path, int mode) {
    runOk(create(caller, path, mode, new AllocationRequest(0, 0, 0, List.of(), 0)));
    return stat(path);
  }

  public CreateFile create(Caller caller, String path, int mode, AllocationRequest allocation) {
    return new CreateFile(
        tick(), caller, at(path), Mode.of(mode), new CreateFile.Empty(KEY, allocation));
  }

  public List<ChunkId> allocateChunks(Caller caller, long session, int count) {
    AllocationRequest allocation = new AllocationRequest(session, count, tick(), List.of(), 0);
    return runOk(new AllocateChunks(caller, NAMESPACE, allocation, List.of())).chunks();
  }

  /// Preallocates keys for files that are created with initial data.
  public List<Long> allocateFileKeys(Caller caller, long session, int count) {
    AllocationRequest none = new AllocationRequest(session, 0, 0, List.of(), 0);
    List<WrappedKey> wrapped = Collections.nCopies(count, KEY);
    return runOk(new AllocateChunks(caller, NAMESPACE, none, wrapped)).ids();
  }

  /// Returns a command that imports a stripe with one placement group per node.
  public ImportClusterMap stripe(int first, List<Integer> nodes) {
    List<PlacementGroup> stripe = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      stripe.add(new PlacementGroup(first + i, 1, List.of(nodes.get(i))).in(first));
    }
    ImportClusterMap map = clusterMapImport(1);
    long version = store.get(MapVersion.singletonKey()).orElseThrow().version() + 1;
    return new ImportClusterMap(5, 1, map.cluster(), version, List.of(), stripe, List.of());
  }

  /// Returns the command that a worker submits after writing all shards of `chunk`.
  public CommitErasureCoding commitShards(
      Caller worker, long session, Chunk chunk, ErasureScheme scheme, List<ChunkId> shards) {
    int blockBytes = store.get(Namespace.key(NAMESPACE)).orElseThrow().policy().blockBytes();
    int blocks = BlockLayout.blocks(chunk.length(), blockBytes);
    List<ChunkReceipt> receipts = new ArrayList<>();
    for (int i = 0; i < shards.size(); i++) {
      int length = scheme.shardBytes(blocks, blockBytes, i);
      receipts.addAll(writtenChunk(session, shards.get(i), 0, length, 1).receipts());
    }
    return new CommitErasureCoding(
        worker, session, chunk.id(), scheme, receipts, digests(shards), nowMillis());
  }

  /// Returns a distinct digest for each shard.
  public static List<CiphertextDigest> digests(List<ChunkId> shards) {
    return shards.stream().map(id -> new CiphertextDigest(1, 2, 3, id.low())).toList();
  }

  /// Returns a chunk with receipts from the first `replicas` members of its placement group.
  public NewChunk writtenChunk(long session, ChunkId chunk, long offset, int length, int replicas) {
    Optional<Allocation> row = store.get(Allocation.key(session, chunk));
    int pg = row.map(Allocation::pg).orElse(1);
    PlacementGroup group = store.get(PlacementGroup.key(pg)).orElseThrow();
    List<ChunkReceipt> receipts = new ArrayList<>();
    for (int node : group.nodes().subList(0, replicas)) {
      receipts.add(
          new ChunkReceipt(INCARNATION, pg, group.epoch(), node, chunk, length, (int) chunk.low()));
    }
    return new NewChunk(offset, chunk, length, receipts);
  }

  /// Returns a chunk that carries its data inline.
  public static NewChunk inline(ChunkId chunk, long offset, int length) {
    byte[] encrypted = new byte[length + BlockLayout.TAG_BYTES];
    Arrays.fill(encrypted, (byte) chunk.low());
    InlineCapacity capacity = new InlineCapacity(2, 1L << 40);
    return new NewChunk(
        offset,
        chunk,
        length,
        new NewChunk.Inline(encrypted, BlockLayout.checksum(encrypted), capacity));
  }

  public CommitFile commit(Caller caller, long session, Inode file, NewChunk... chunks) {
    return new CommitFile(
        tick(),
        caller,
        session,
        NAMESPACE,
        file.id(),
        file.fileKey(),
        List.of(chunks),
        CommitFile.WriteMode.OVERWRITE,
        CommitFile.Attributes.NONE,
        0);
  }

  /// Returns a copy of the commit that replaces all data of the file.
  public static CommitFile replacing(CommitFile c) {
    return withWriteMode(c, CommitFile.WriteMode.REPLACE);
  }

  /// Returns a copy of the commit with a different write mode.
  public static CommitFile withWriteMode(CommitFile c, CommitFile.WriteMode writeMode) {
    return copyOf(c, writeMode, c.attributes());
  }

  /// Returns a copy of the commit with different attributes.
  public static CommitFile withAttributes(CommitFile c, CommitFile.Attributes attributes) {
    return copyOf(c, c.writeMode(), attributes);
  }

  private static CommitFile copyOf(
      CommitFile c, CommitFile.WriteMode writeMode, CommitFile.Attributes attributes) {
    return new CommitFile(
        c.nowNanos(),
        c.caller(),
        c.session(),
        c.namespace(),
        c.inode(),
        c.fileKey(),
        c.chunks(),
        writeMode,
        attributes,
        c.ifVersion());
  }
}
