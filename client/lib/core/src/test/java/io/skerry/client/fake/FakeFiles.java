package io.skerry.client.fake;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.AllocateChunksReply;
import io.skerry.proto.rpc.AllocateChunksRequest;
import io.skerry.proto.rpc.ApplyBatchReply;
import io.skerry.proto.rpc.ApplyBatchRequest;
import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.rpc.BatchEntry;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.ChunkId;
import io.skerry.proto.rpc.CommitFileRequest;
import io.skerry.proto.rpc.CreateFileRequest;
import io.skerry.proto.rpc.Extent;
import io.skerry.proto.rpc.ExtentMappingInfo;
import io.skerry.proto.rpc.FileKey;
import io.skerry.proto.rpc.FileType;
import io.skerry.proto.rpc.InitialFileData;
import io.skerry.proto.rpc.InlineChunk;
import io.skerry.proto.rpc.MemberMac;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.NamespaceServiceGrpc.NamespaceServiceImplBase;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.rpc.NodeAddress;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.OpenForWriteRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.rpc.UnlinkRequest;
import io.skerry.proto.rpc.WriteHandleReply;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// A fake namespace service that holds a single file and places its chunks on all storage nodes.
public final class FakeFiles extends NamespaceServiceImplBase {
  public static final int BLOCK_BYTES = 4096;
  private static final int CHUNK_BYTES = 256 * 1024;
  private volatile int leaseMillis;
  public static final int MIN_REPLICAS = 2;

  /// Random per test, because the JDK's GCM cipher rejects reuse of a key and nonce.
  private final FileKey key = FileKey.newBuilder().setId(5).setKey(randomKey()).build();

  private final List<NodeAddress> nodes = new ArrayList<>();
  private final List<CommitFileRequest> commits = new ArrayList<>();
  private final List<Extent> extents = new ArrayList<>();
  private boolean exists;
  private long version;
  private long size;
  private long lastChunk;
  private UnaryOperator<OpenFileReply.Builder> openRewriter = UnaryOperator.identity();
  private int maxChunks = Integer.MAX_VALUE;
  private volatile int chunkBytes = CHUNK_BYTES;
  private final List<OpenFileRequest> opens = new ArrayList<>();
  private boolean nonOwnerReads;
  private boolean concurrentCommits;
  private int handleGeneration;
  private final Map<Long, ByteString> inline = new HashMap<>();
  private int advertisedInlineBytes;
  private int enforcedInlineBytes;
  private Compression compression = Compression.NONE;

  private static ByteString randomKey() {
    byte[] bytes = new byte[32];
    new SecureRandom().nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  /// Selects multi-frame chunks, which are streamed. Single-frame chunks are sent in one message.
  public void useLargeChunks() {
    setChunkBytes(4 * CHUNK_BYTES);
  }

  /// Uses chunks of 2 MiB, which are too large for a `Put`.
  public void useStreamedChunks() {
    setChunkBytes(8 * CHUNK_BYTES);
  }

  public void setChunkBytes(int bytes) {
    chunkBytes = bytes;
  }

  /// Enables inline storage.
  ///
  /// @param advertised threshold reported to writers, in bytes
  /// @param enforced threshold applied at commit, in bytes
  public synchronized void enableInline(int advertised, int enforced) {
    advertisedInlineBytes = advertised;
    enforcedInlineBytes = enforced;
  }

  public synchronized void enableCompression() {
    compression = Compression.ZSTD;
  }

  /// Flips one bit in every inline chunk.
  public synchronized void corruptInline() {
    inline.replaceAll((chunk, before) -> {
      byte[] bytes = before.toByteArray();
      bytes[bytes.length / 2] ^= 1;
      return ByteString.copyFrom(bytes);
    });
  }

  /// Treats readers as non-owners, so that opening by inode ID requires the latest read handle.
  /// Also limits pages to two extents.
  public synchronized void simulateNonOwnerReads() {
    nonOwnerReads = true;
  }

  /// Invalidates all read handles issued so far.
  public synchronized void expireHandles() {
    handleGeneration++;
  }

  /// Simulates another writer that commits between each commit and its response.
  public synchronized void simulateConcurrentCommits() {
    concurrentCommits = true;
  }

  public synchronized List<OpenFileRequest> opens() {
    return List.copyOf(opens);
  }

  public synchronized List<NodeAddress> nodes() {
    return List.copyOf(nodes);
  }

  public synchronized void addNode(int node, String name, String address) {
    nodes.add(
        NodeAddress.newBuilder()
            .setNode(node)
            .setName(name)
            .setAddress(address)
            .setSite("a")
            .setRack("r" + node)
            .setUp(true)
            .build());
  }

  public synchronized List<CommitFileRequest> commits() {
    return List.copyOf(commits);
  }

  public synchronized boolean exists() {
    return exists;
  }

  public synchronized long allocated() {
    return lastChunk;
  }

  /// Inserts a hole at the start of the file.
  public synchronized void prependHole(long bytes) {
    extents.replaceAll(extent -> extent.toBuilder().setOffset(extent.getOffset() + bytes).build());
    size += bytes;
  }

  private static <T> void send(StreamObserver<T> response, T value) {
    response.onNext(value);
    response.onCompleted();
  }

  @Override
  public synchronized void createFile(
      CreateFileRequest request, StreamObserver<WriteHandleReply> response) {
    if (exists) {
      response.onError(ErrorTrailer.exception(ErrorCode.ALREADY_EXISTS, ""));
      return;
    }
    exists = true;
    version = 1;
    InitialFileData content = request.getInitialData();
    if (content.getChunksCount() > 0) {
      add(content.getChunksList());
      version = 2;
    }
    send(response, handle(request.getChunks()));
  }

  @Override
  public synchronized void openForWrite(
      OpenForWriteRequest request, StreamObserver<WriteHandleReply> response) {
    send(response, handle(request.getChunks()));
  }

  private WriteHandleReply handle(int chunks) {
    WriteHandleReply.Builder reply =
        WriteHandleReply.newBuilder()
            .setAttributes(attributes())
            .setKey(key)
            .addAllNodes(nodes)
            .setBlockBytes(BLOCK_BYTES)
            .setChunkBytes(chunkBytes)
            .setMinReplicas(MIN_REPLICAS)
            .setInlineBytes(advertisedInlineBytes)
            .setCompression(compression.number());
    for (int i = 0; i < chunks; i++) {
      lastChunk++;
      reply.addGrants(grant(lastChunk, 2));
    }
    return reply.build();
  }

  private Attributes attributes() {
    return Attributes.newBuilder()
        .setInode(9)
        .setType(FileType.REGULAR)
        .setSize(size)
        .setVersion(version)
        .build();
  }

  private ChunkGrant grant(long chunk, int operation) {
    ChunkGrant.Builder grant =
        ChunkGrant.newBuilder()
            .setChunk(ChunkId.newBuilder().setHigh(1).setLow(chunk))
            .setPg(1)
            .setOperation(operation);
    nodes.forEach(node -> grant.addMembers(MemberMac.newBuilder().setNode(node.getNode())));
    return grant.build();
  }

  @Override
  public synchronized void allocateChunks(
      AllocateChunksRequest request, StreamObserver<AllocateChunksReply> response) {
    AllocateChunksReply.Builder reply =
        AllocateChunksReply.newBuilder()
            .addAllNodes(nodes)
            .setMinReplicas(MIN_REPLICAS)
            .setBlockBytes(BLOCK_BYTES)
            .setChunkBytes(chunkBytes)
            .setInlineBytes(advertisedInlineBytes)
            .setCompression(compression.number());
    for (int i = 0; i < request.getKeys(); i++) {
      reply.addKeys(key);
    }
    for (int i = 0; i < request.getChunks(); i++) {
      lastChunk++;
      reply.addGrants(grant(lastChunk, 2));
    }
    send(response, reply.build());
  }

  @Override
  public synchronized void commitFile(
      CommitFileRequest request, StreamObserver<StatReply> response) {
    if (request.getIfVersion() != 0 && request.getIfVersion() != version) {
      response.onError(ErrorTrailer.exception(ErrorCode.VERSION_CONFLICT, ""));
      return;
    }
    if (request.getChunksCount() > maxChunks) {
      response.onError(ErrorTrailer.exception(ErrorCode.FILE_TOO_LARGE, ""));
      return;
    }
    boolean hasInlineData =
        request.getChunksList().stream().anyMatch(c -> !c.getCiphertext().isEmpty());
    if (hasInlineData && sizeAfter(request) > enforcedInlineBytes) {
      response.onError(ErrorTrailer.exception(ErrorCode.NOT_INLINE, ""));
      return;
    }
    commits.add(request);
    version++;
    if (request.getReplace()) {
      extents.clear();
      size = 0;
    }
    add(request.getChunksList());
    long committed = version;
    version += concurrentCommits ? 1 : 0;
    StatReply reply =
        StatReply.newBuilder().setAttributes(attributes()).setCommittedVersion(committed).build();
    send(response, reply);
  }

  /// Records a commit for each entry. Stops at the first whose inline data is rejected.
  @Override
  public synchronized void applyBatch(
      ApplyBatchRequest request, StreamObserver<ApplyBatchReply> response) {
    ApplyBatchReply.Builder reply = ApplyBatchReply.newBuilder();
    for (BatchEntry entry : request.getEntriesList()) {
      List<NewChunk> chunks = entry.getData().getChunksList();
      if (chunks.stream().anyMatch(it -> it.getCiphertext().size() > enforcedInlineBytes)) {
        reply.addResultsBuilder().getErrorBuilder().setCode(ErrorCode.NOT_INLINE.number());
        break;
      }
      commits.add(CommitFileRequest.newBuilder().addAllChunks(chunks).build());
      reply.addResultsBuilder().setAttributes(attributes());
    }
    send(response, reply.build());
  }

  private long sizeAfter(CommitFileRequest request) {
    long base = request.getAppend() ? size : 0;
    return request.getChunksList().stream()
        .mapToLong(chunk -> base + chunk.getOffset() + chunk.getLength())
        .reduce(request.getReplace() ? 0 : size, Math::max);
  }

  private void add(List<NewChunk> chunks) {
    for (NewChunk chunk : chunks) {
      if (!chunk.getCiphertext().isEmpty()) {
        inline.put(chunk.getChunk().getLow(), chunk.getCiphertext());
      }
      Extent.Builder extent =
          Extent.newBuilder()
              .setOffset(chunk.getOffset())
              .setChunk(chunk.getChunk())
              .setChunkLength(chunk.getLength())
              .setSalt(chunk.getSalt())
              .setKey(key.getId());
      for (ExtentMappingInfo mapping : chunk.getMappingsList()) {
        add(extent, mapping.getChunkOffset());
        extent.setOffset(mapping.getOffset()).setChunkOffset(mapping.getChunkOffset());
      }
      add(extent, chunk.getLength());
    }
  }

  private void add(Extent.Builder extent, int chunkEnd) {
    extents.add(extent.setLength(chunkEnd - extent.getChunkOffset()).build());
    size = Math.max(size, extent.getOffset() + extent.getLength());
  }

  @Override
  public synchronized void stat(StatRequest request, StreamObserver<StatReply> response) {
    send(response, StatReply.newBuilder().setAttributes(attributes()).build());
  }

  @Override
  public synchronized void unlink(UnlinkRequest request, StreamObserver<MutationReply> response) {
    exists = false;
    send(response, MutationReply.getDefaultInstance());
  }

  /// Applies `change` to every subsequent open response.
  public synchronized void rewriteOpenReplies(UnaryOperator<OpenFileReply.Builder> change) {
    openRewriter = change;
  }

  /// Rejects commits with more than `limit` chunks, as if they overwrote too many extents.
  public synchronized void limitChunksPerCommit(int limit) {
    maxChunks = limit;
  }

  public void setLeaseMillis(int millis) {
    leaseMillis = millis;
  }

  @Override
  public synchronized void openFile(
      OpenFileRequest request, StreamObserver<OpenFileReply> response) {
    opens.add(request);
    Optional<ErrorCode> error = validate(request);
    if (error.isPresent()) {
      response.onError(ErrorTrailer.exception(error.get(), ""));
      return;
    }
    OpenFileReply.Builder reply =
        OpenFileReply.newBuilder()
            .setAttributes(attributes())
            .addKeys(key)
            .addAllNodes(nodes)
            .setBlockBytes(BLOCK_BYTES)
            .setOpenFileLeaseMillis(leaseMillis);
    List<Extent> page =
        extents.stream()
            .filter(extent -> extent.getOffset() + extent.getLength() > request.getFromOffset())
            .toList();
    int size = nonOwnerReads ? Math.min(2, page.size()) : page.size();
    for (Extent extent : page.subList(0, size)) {
      ChunkGrant grant = grant(extent.getChunk().getLow(), 1);
      ByteString encrypted = inline.get(extent.getChunk().getLow());
      if (encrypted != null) {
        reply.addInlineChunks(
            InlineChunk.newBuilder().setChunk(extent.getChunk()).setCiphertext(encrypted));
        grant = grant.toBuilder().clearMembers().build();
      }
      reply.addExtents(extent).addGrants(grant);
    }
    if (request.getReadHandle().isEmpty()) {
      handleGeneration++;
      reply.setReadHandle(handle()).setReadHandleTtlMillis(60_000);
    }
    send(response, openRewriter.apply(reply.setMoreExtents(size < page.size())).build());
  }

  private ByteString handle() {
    return ByteString.copyFromUtf8("handle " + handleGeneration);
  }

  private Optional<ErrorCode> validate(OpenFileRequest request) {
    if (request.getExpectedVersion() != 0 && request.getExpectedVersion() != version) {
      return Optional.of(ErrorCode.VERSION_CONFLICT);
    }
    if (!request.getReadHandle().isEmpty() && !request.getReadHandle().equals(handle())) {
      return Optional.of(ErrorCode.CAPABILITY_REFUSED);
    }
    boolean byInode = request.getFile().getBase() != 0;
    return nonOwnerReads && byInode && request.getReadHandle().isEmpty()
        ? Optional.of(ErrorCode.PERMISSION_DENIED)
        : Optional.empty();
  }
}
