package io.skerry.metadata.rpc.fs;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.ReadHandles;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.rules.chunk.Reservations;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.AllocateChunksReply;
import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.Entry;
import io.skerry.proto.rpc.ErasureCodedChunkInfo;
import io.skerry.proto.rpc.FileKey;
import io.skerry.proto.rpc.FileType;
import io.skerry.proto.rpc.InlineChunk;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.NodeAddress;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.WriteHandleReply;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.wire.Capability;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Builds protobuf responses from rows. A mutation's response is derived from the IDs in its stored
/// outcome and a fresh read, so it can be rebuilt for a retry (P8). Plaintext keys and capabilities
/// are produced here and never persisted.
public final class Replies {
  /// Maximum size of a listing page, well below the message size limit.
  private static final int MAX_PAGE_BYTES = 1 << 20;

  private final KeyRing keys;
  private final CapabilityIssuer grants;
  private final ReadHandles handles;

  public Replies(KeyRing keys, CapabilityIssuer grants) {
    this.keys = keys;
    this.grants = grants;
    this.handles = grants.readHandles();
  }

  /// Chunk grants and the addresses of the storage nodes that they refer to.
  public record ChunkGrants(List<ChunkGrant> grants, List<NodeAddress> nodes) {}

  private static Attributes idAndType(Inode inode) {
    return Attributes.newBuilder()
        .setInode(inode.id().value())
        .setType(FileType.forNumber(inode.type().number()))
        .build();
  }

  static StatReply stat(Viewer viewer, Inode inode, long index) {
    return StatReply.newBuilder().setAttributes(viewer.attributes(inode)).setIndex(index).build();
  }

  /// Returns a placeholder response for an inode that was deleted after the command was applied.
  static StatReply deletedInode(InodeId id, long index) {
    Attributes placeholder =
        Attributes.newBuilder().setInode(id.value()).setType(FileType.REGULAR).build();
    return StatReply.newBuilder().setAttributes(placeholder).setIndex(index).build();
  }

  /// Returns the inode that a command created or changed.
  ///
  /// @throws RpcException `STALE` if it has been deleted since
  static Inode inode(StateReader state, int namespace, long id) {
    return state
        .get(Inode.key(namespace, new InodeId(id)))
        .orElseThrow(() -> RpcException.stale("the file was deleted concurrently"));
  }

  static ListReply page(ListDirectory.Page page, Viewer viewer, long index, boolean namesOnly) {
    ListReply.Builder reply = ListReply.newBuilder().setIndex(index).setMore(page.more());
    int bytes = 0;
    for (ListDirectory.Entry entry : page.entries()) {
      Entry next =
          Entry.newBuilder()
              .setName(entry.name().value())
              .setAttributes(
                  namesOnly ? idAndType(entry.inode()) : viewer.attributes(entry.inode()))
              .build();
      bytes += next.getSerializedSize();
      if (bytes > MAX_PAGE_BYTES && reply.getEntriesCount() > 0) {
        return reply.setMore(true).build();
      }
      reply.addEntries(next);
    }
    return reply.build();
  }

  public OpenFileReply open(
      StateReader state,
      OpenForRead.Content content,
      ReadGrants.Reader reader,
      RootGroupSnapshot rows,
      long index) {
    ReadGrants reads = new ReadGrants(grants, state, rows, content.namespace(), reader);
    OpenFileReply.Builder reply =
        OpenFileReply.newBuilder()
            .setAttributes(new Viewer(state, reader.caller(), rows).attributes(content.inode()))
            .setMoreExtents(content.moreExtents())
            .setBlockBytes(content.namespace().policy().blockBytes())
            .setLayoutVersion(content.layout())
            .setIndex(index);
    Map<Integer, PlacementGroup> groups = new HashMap<>();
    content.placementGroups().forEach(group -> groups.put(group.id(), group));
    Map<ChunkId, Chunk> chunks = new HashMap<>();
    for (Chunk chunk : content.chunks()) {
      chunks.put(chunk.id(), chunk);
      reply.addGrants(
          switch (chunk.location()) {
            case REPLICAS -> reads.forReplicas(chunk, requireRow(groups.get(chunk.pg()), chunk));
            case EXTERNAL -> reads.forCopies(chunk);
            case INLINE, SHARDS -> grantWithoutReplicas(chunk.id(), ChunkOperation.READ);
          });
      if (!chunk.hasReplicas()) {
        chunk.shardSet().ifPresent(coded -> reply.addErasureCodedChunks(coded(chunk, coded)));
      }
    }
    for (InlineBytes bytes : content.inline()) {
      reply.addInlineChunks(
          InlineChunk.newBuilder()
              .setChunk(RequestMapper.chunk(bytes.chunk()))
              .setCiphertext(UnsafeByteOperations.unsafeWrap(bytes.encrypted())));
    }
    for (Extent extent : content.extents()) {
      reply.addExtents(extent(extent, requireRow(chunks.get(extent.chunk()), extent)));
    }
    content.keys().forEach(key -> reply.addKeys(key(key, content.namespace())));
    return reply.addAllNodes(reads.nodes()).build();
  }

  private static ErasureCodedChunkInfo coded(Chunk chunk, Chunk.ShardSet coded) {
    return ErasureCodedChunkInfo.newBuilder()
        .setChunk(RequestMapper.chunk(chunk.id()))
        .setDataShards(coded.scheme().data())
        .setParityShards(coded.scheme().parity())
        .setFirstShard(RequestMapper.chunk(coded.first()))
        .build();
  }

  /// Returns a grant without members, for an inline or erasure-coded chunk that has no replicas.
  private static ChunkGrant grantWithoutReplicas(ChunkId chunk, ChunkOperation operation) {
    return ChunkGrant.newBuilder()
        .setChunk(RequestMapper.chunk(chunk))
        .setPg(Chunk.NO_GROUP)
        .setOperation(operation.number())
        .build();
  }

  /// Fails on a missing row, because an omitted extent would silently read as zeros.
  private static <R> R requireRow(@Nullable R row, Row referrer) {
    if (row == null) {
      throw new IllegalStateException("missing row referenced by " + referrer);
    }
    return row;
  }

  public ChunkGrant readGrant(
      Chunk chunk, Caller caller, PlacementGroup group, RootGroupSnapshot rows) {
    return grants.grant(
        new CapabilityIssuer.ChunkAccess(
            chunk.id(), ChunkOperation.READ, caller.principal(), readNodes(chunk, group, rows)),
        group,
        rows);
  }

  /// Returns the nodes to read a chunk from: the members known to have it, or all members if none
  /// of those is up.
  static List<Integer> readNodes(Chunk chunk, PlacementGroup group, RootGroupSnapshot rows) {
    List<Integer> holders = group.holdersForEpoch(chunk.epoch());
    boolean up =
        holders.stream().anyMatch(node -> rows.topology().node(node).filter(Node::up).isPresent());
    return up ? holders : group.nodes();
  }

  private static io.skerry.proto.rpc.Extent extent(Extent extent, Chunk chunk) {
    return io.skerry.proto.rpc.Extent.newBuilder()
        .setOffset(extent.offset())
        .setChunk(RequestMapper.chunk(extent.chunk()))
        .setChunkOffset(extent.chunkOffset())
        .setLength(extent.length())
        .setKey(chunk.fileKey())
        .setChunkLength(chunk.length())
        .setSalt(ByteString.copyFrom(chunk.salt().toBytes()))
        .build();
  }

  private FileKey key(io.skerry.metadata.model.keys.FileKey key, Namespace namespace) {
    return FileKey.newBuilder()
        .setId(key.id())
        .setKey(ByteString.copyFrom(keys.unwrapFileKey(key, namespace)))
        .build();
  }

  /// Builds the response for a writer: attributes, the file key for new chunks, and write grants.
  /// The outcome's first two IDs are the inode and the file key.
  WriteHandleReply writeHandle(
      View view,
      RequestResolver.Location location,
      Caller caller,
      GroupCalls.Applied applied,
      Writer writer) {
    Namespace namespace = location.namespace();
    List<Long> ids = applied.outcome().ids();
    Inode inode = inode(view, namespace.id(), ids.get(0));
    io.skerry.metadata.model.keys.FileKey key =
        view.get(io.skerry.metadata.model.keys.FileKey.key(namespace.id(), ids.get(1)))
            .orElseThrow(() -> RpcException.stale("the file was deleted concurrently"));
    ChunkGrants allocated = allocationGrants(view, applied.outcome().chunks(), caller, writer);
    long ttlMillis = ReadHandles.ttlMillis(view, caller, inode);
    return WriteHandleReply.newBuilder()
        .setAttributes(new Viewer(view, caller, writer.rows()).attributes(inode))
        .setKey(key(key, namespace))
        .addAllGrants(allocated.grants())
        .addAllNodes(allocated.nodes())
        .setBlockBytes(namespace.policy().blockBytes())
        .setChunkBytes(namespace.policy().chunkBytes())
        .setMinReplicas(namespace.policy().minReplicas())
        .setInlineBytes(location.inlineCapacity().maxFileBytes(view, namespace.policy()))
        .setCompression(namespace.policy().compression().number())
        .setIndex(applied.index())
        .setOpenFileLeaseMillis((int) location.replica().openFiles().ttlMillis())
        .setCloseRequired(ids.size() > 2 && ids.get(2) == 1)
        .setLeaseHandle(
            handles.issueWritable(
                inode, caller.sessionOwner(), writer.rows().keys().macSecrets(), ttlMillis))
        .build();
  }

  /// Returns read grants for the chunks that still exist, including those awaiting garbage
  /// collection.
  ChunkGrants leasedChunkGrants(
      StateReader state,
      Namespace namespace,
      List<ChunkId> chunks,
      ReadGrants.Reader reader,
      RootGroupSnapshot rows) {
    ReadGrants reads = new ReadGrants(grants, state, rows, namespace, reader);
    List<ChunkGrant> issued =
        chunks.stream().flatMap(id -> leasedChunkGrant(state, id, reads).stream()).toList();
    return new ChunkGrants(issued, reads.nodes());
  }

  private static Optional<ChunkGrant> leasedChunkGrant(
      StateReader state, ChunkId id, ReadGrants reads) {
    Optional<Chunk> chunk = state.get(Chunk.key(id));
    if (chunk.filter(Chunk::hasReplicas).isPresent()) {
      return state
          .get(PlacementGroup.key(chunk.get().pg()))
          .map(group -> reads.forReplicas(chunk.get(), group));
    }
    if (chunk.filter(it -> it.isExternal() || StoredCopies.shouldReadCopy(state, it)).isPresent()) {
      return chunk.map(reads::forCopies);
    }
    // The replicas of an erasure-coded chunk are garbage, but are retained while leased.
    return GarbageRows.latest(state, id)
        .flatMap(garbage ->
            state
                .get(PlacementGroup.key(garbage.pg()))
                .map(group -> reads.forMembers(id, group, garbage.nodes())));
  }

  /// Describes allocated chunks, the namespace's write policy and the plaintext file keys with
  /// these IDs, skipping deleted ones.
  public AllocateChunksReply.Builder allocation(
      View view, RequestResolver.Location location, ChunkGrants allocated, List<Long> keyIds) {
    Namespace namespace = location.namespace();
    AllocateChunksReply.Builder reply = AllocateChunksReply.newBuilder();
    for (long id : keyIds) {
      view.get(io.skerry.metadata.model.keys.FileKey.key(namespace.id(), id))
          .ifPresent(key -> reply.addKeys(key(key, namespace)));
    }
    return reply
        .addAllGrants(allocated.grants())
        .addAllNodes(allocated.nodes())
        .setMinReplicas(namespace.policy().minReplicas())
        .setInlineBytes(location.inlineCapacity().maxFileBytes(view, namespace.policy()))
        .setCompression(namespace.policy().compression().number())
        .setBlockBytes(namespace.policy().blockBytes())
        .setChunkBytes(namespace.policy().chunkBytes());
  }

  /// The writing session and the root group snapshot at the time of the response.
  public record Writer(long session, RootGroupSnapshot rows) {}

  /// Returns write grants for the chunks still allocated to the session. Committed chunks are
  /// skipped.
  public ChunkGrants allocationGrants(
      StateReader state, List<ChunkId> chunks, Caller caller, Writer writer) {
    return allocationGrants(state, chunks, new Access(ChunkOperation.WRITE, caller), writer);
  }

  /// The operation to grant on uncommitted chunks, and the grantee.
  public record Access(ChunkOperation operation, Caller caller) {}

  public ChunkGrants allocationGrants(
      StateReader state, List<ChunkId> chunks, Access access, Writer writer) {
    List<ChunkGrant> issued = new ArrayList<>();
    Map<Integer, PlacementGroup> groups = new HashMap<>();
    Function<Allocation, Capability.Terms> terms = writeTerms(state, access.caller());
    for (ChunkId chunk : chunks) {
      Optional<Allocation> allocation = state.get(Allocation.key(writer.session(), chunk));
      Optional<PlacementGroup> group =
          allocation.flatMap(row -> state.get(PlacementGroup.key(row.pg())));
      if (allocation.filter(row -> row.pg() == Chunk.NO_GROUP).isPresent()) {
        issued.add(grantWithoutReplicas(chunk, access.operation()));
      } else if (group.isPresent()) {
        groups.put(group.get().id(), group.get());
        Namespace.Policy policy =
            state.get(Namespace.key(allocation.orElseThrow().namespace())).orElseThrow().policy();
        List<Integer> members =
            access.operation() == ChunkOperation.WRITE
                ? uploadTargets(state, group.get(), policy)
                : group.get().writers();
        issued.add(
            grants
                .grant(
                    new CapabilityIssuer.ChunkAccess(
                        chunk,
                        access.operation(),
                        access.caller().principal(),
                        members,
                        terms.apply(allocation.orElseThrow())),
                    group.get(),
                    writer.rows())
                .toBuilder()
                .setWriteQuorum(
                    Math.min(allocation.orElseThrow().writeQuorum(), policy.minReplicas()))
                .setWriteSites(Math.min(allocation.orElseThrow().writeSites(), policy.minSites()))
                .setSitesReduced(allocation.orElseThrow().hasReducedSites(policy))
                .build());
      }
    }
    return new ChunkGrants(issued, CapabilityIssuer.nodes(groups.values(), writer.rows()));
  }

  /// Returns the terms on which the caller may write its allocations, for one response.
  static Function<Allocation, Capability.Terms> writeTerms(StateReader state, Caller caller) {
    Map<Integer, Boolean> required = new HashMap<>();
    return chunk -> {
      Namespace namespace = state.get(Namespace.key(chunk.namespace())).orElseThrow();
      return required.computeIfAbsent(
              namespace.id(), _ -> Reservations.areRequired(state, namespace, caller))
          ? new Capability.Terms(
              namespace.id(), chunk.reservation().bytes(), namespace.rates().bandwidth())
          : new Capability.Terms(namespace.id(), BlockLayout.MAX_CHUNK_BYTES, 0);
    };
  }

  /// Omits the members at asynchronous sites; the commit records their replicas as missing.
  private static List<Integer> uploadTargets(
      StateReader state, PlacementGroup group, Namespace.Policy policy) {
    return policy.asyncSites().isEmpty()
        ? group.writers()
        : group.writers().stream()
            .filter(node -> state.get(Node.key(node)).filter(policy::isAsync).isEmpty())
            .toList();
  }
}
