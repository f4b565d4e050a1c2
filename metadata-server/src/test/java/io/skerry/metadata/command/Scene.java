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
import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.MapVersion;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.WrappedKey;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.InlineCapacity;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// One data group with a namespace of alice's whose root everybody may write, four storage nodes
/// and two placement groups; and short words for what people do in it.
public final class Scene {
  public static final int NAMESPACE = 1;
  public static final long INCARNATION = 77;
  public static final Caller ALICE = new Caller("user/alice", 1000, 1000, List.of(3000), false);
  public static final Caller BOB = new Caller("user/bob", 1001, 1001, List.of(3000), false);
  public static final Caller ADMIN = new Caller("admin/admin", 0, 0, List.of(), true);

  /// A file key under the first key of the namespace, or a namespace's under the first master key.
  public static final WrappedKey KEY = new WrappedKey(1, new byte[40]);

  private final MemoryStore store = new MemoryStore();
  private OpenFileLeases holds = OpenFileLeases.NONE;
  private long now = 1_000_000_000_000_000L;

  public Scene() {
    run(adoption(1));
  }

  /// One whose group keeps files up to this size itself.
  public Scene(int inlineBytes) {
    this();
    keepInline(inlineBytes);
  }

  /// From now on the group keeps files up to this size itself.
  public void keepInline(int bytes) {
    ImportClusterMap now = adoption(1);
    List<Namespace> spaces =
        now.namespaces().stream().map(space -> space.withInlineBytes(bytes)).toList();
    done(new ImportClusterMap(5, 1, now.cluster(), 0, List.of(), List.of(), spaces));
  }

  public static ImportClusterMap adoption(int epoch) {
    List<Node> nodes = new ArrayList<>();
    for (int id = 1; id <= 4; id++) {
      Node.Location place = new Node.Location(id % 2 == 0 ? "a" : "b", "r1");
      Node.Space space = new Node.Space(1L << 40, 1L << 39);
      nodes.add(new Node(id, "s" + id, Role.STORAGE, place, "host:" + id, true, space));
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

  /// A new file key under the namespace's present key.
  public WrappedKey key() {
    int version = store.get(Namespace.key(NAMESPACE)).orElseThrow().keyVersion();
    return new WrappedKey(version, new byte[40]);
  }

  public MemoryStore store() {
    return store;
  }

  /// Who has files open from now on.
  public void holds(OpenFileLeases now) {
    holds = now;
  }

  /// A moment later than all before.
  public long tick() {
    now += 1_000_000;
    return now;
  }

  public long nowMillis() {
    return now / 1_000_000;
  }

  /// Runs a command of the service or of a person outside any session, and commits what it changed.
  public Outcome run(Command command) {
    return submit(new Submission(Caller.SERVICE, Optional.empty(), command));
  }

  public Outcome submit(Submission submission) {
    Batch batch = new Batch(store, holds);
    Outcome outcome = batch.execute(submission);
    store.commit(store.appliedIndex() + 1, batch.changes());
    return outcome;
  }

  public Outcome.Done done(Command command) {
    Outcome outcome = run(command);
    return assertInstanceOf(Outcome.Done.class, outcome, () -> command + ": " + outcome);
  }

  public void rejected(ErrorCode expected, Command command) {
    Outcome outcome = run(command);
    Outcome.Rejected rejected =
        assertInstanceOf(Outcome.Rejected.class, outcome, () -> command + " was done");
    assertEquals(expected, rejected.code(), rejected::message);
  }

  public long session(Caller caller) {
    return done(new OpenSession(caller, nowMillis())).ids().get(0);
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

  public Inode directory(Caller caller, String path, int mode) {
    done(new MakeDirectory(tick(), caller, at(path), Mode.of(mode)));
    return stat(path);
  }

  /// An empty file without chunks.
  public Inode file(Caller caller, String path, int mode) {
    done(create(caller, path, mode, new AllocationRequest(0, 0, 0, List.of(), 0)));
    return stat(path);
  }

  public CreateFile create(Caller caller, String path, int mode, AllocationRequest demand) {
    return new CreateFile(
        tick(), caller, at(path), Mode.of(mode), new CreateFile.Empty(KEY, demand));
  }

  public List<ChunkId> chunks(Caller caller, long session, int count) {
    AllocationRequest demand = new AllocationRequest(session, count, tick(), List.of(), 0);
    return done(new AllocateChunks(caller, NAMESPACE, demand, List.of())).chunks();
  }

  /// Keys for files that are made with their content.
  public List<Long> fileKeys(Caller caller, long session, int count) {
    AllocationRequest none = new AllocationRequest(session, 0, 0, List.of(), 0);
    List<WrappedKey> wrapped = Collections.nCopies(count, KEY);
    return done(new AllocateChunks(caller, NAMESPACE, none, wrapped)).ids();
  }

  /// Brings a stripe of one placement group for each node.
  public ImportClusterMap stripe(int first, List<Integer> nodes) {
    List<PlacementGroup> stripe = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      stripe.add(new PlacementGroup(first + i, 1, List.of(nodes.get(i))).in(first));
    }
    ImportClusterMap now = adoption(1);
    long version = store.get(MapVersion.singletonKey()).orElseThrow().version() + 1;
    return new ImportClusterMap(5, 1, now.cluster(), version, List.of(), stripe, List.of());
  }

  /// What a worker commits when it has written a fragment to each chunk of a stripe.
  public CommitErasureCoding coded(
      Caller worker, long session, Chunk chunk, ErasureScheme coding, List<ChunkId> to) {
    int blockBytes = store.get(Namespace.key(NAMESPACE)).orElseThrow().policy().blockBytes();
    int blocks = BlockLayout.blocks(chunk.length(), blockBytes);
    List<ChunkReceipt> receipts = new ArrayList<>();
    for (int i = 0; i < to.size(); i++) {
      int length = coding.shardBytes(blocks, blockBytes, i);
      receipts.addAll(written(session, to.get(i), 0, length, 1).receipts());
    }
    return new CommitErasureCoding(worker, session, chunk.id(), coding, receipts, nowMillis());
  }

  /// A chunk with receipts of so many members of its placement group.
  public NewChunk written(long session, ChunkId chunk, long offset, int length, int replicas) {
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

  /// A chunk that comes with its bytes, for the group to keep.
  public static NewChunk inline(ChunkId chunk, long offset, int length) {
    byte[] encrypted = new byte[length + BlockLayout.TAG_BYTES];
    Arrays.fill(encrypted, (byte) chunk.low());
    InlineCapacity room = new InlineCapacity(2, 1L << 40);
    return new NewChunk(
        offset,
        chunk,
        length,
        new NewChunk.Inline(encrypted, BlockLayout.checksum(encrypted), room));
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

  /// The same commit, replacing all content.
  public static CommitFile replacing(CommitFile c) {
    return going(c, CommitFile.WriteMode.REPLACE);
  }

  /// The same commit, its chunks going elsewhere.
  public static CommitFile going(CommitFile c, CommitFile.WriteMode where) {
    return like(c, where, c.attributes());
  }

  /// The same commit with times.
  public static CommitFile at(CommitFile c, CommitFile.Attributes given) {
    return like(c, c.writeMode(), given);
  }

  private static CommitFile like(
      CommitFile c, CommitFile.WriteMode where, CommitFile.Attributes given) {
    return new CommitFile(
        c.nowNanos(),
        c.caller(),
        c.session(),
        c.namespace(),
        c.inode(),
        c.fileKey(),
        c.chunks(),
        where,
        given,
        c.ifVersion());
  }
}
