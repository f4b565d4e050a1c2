package io.skerry.client.fake;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.CapabilityProof;
import io.skerry.proto.rpc.ChunkId;
import io.skerry.proto.rpc.ChunkServiceGrpc.ChunkServiceImplBase;
import io.skerry.proto.rpc.EncryptedBlockBatch;
import io.skerry.proto.rpc.PutReply;
import io.skerry.proto.rpc.PutRequest;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.WriteEnd;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;

/// An in-memory storage node with fault injection.
public final class FakeStorage extends ChunkServiceImplBase {
  /// How the node responds to requests.
  public enum Behavior {
    HEALTHY,
    /// Rejects every request.
    FAILING,
    /// Accepts requests but never responds.
    UNRESPONSIVE,
    /// Delays reads by 1.5 seconds.
    SLOW,
    /// Returns receipts with a wrong checksum, and corrupt data on reads.
    CORRUPTING,
    /// Responds to reads with an empty frame and never completes the stream.
    EMPTY_FRAMES
  }

  /// Faults injected into read responses. The checksums always match the bytes sent.
  public enum ReadFault {
    NONE,
    /// Sends a chunk's blocks in reverse order under the requested block numbers.
    SWAPS,
    /// Sends the blocks of another chunk.
    REPLAYS,
    /// Completes the stream after the first block.
    TRUNCATES,
    /// Stalls after the first block.
    STALLS,
    /// Corrupts all blocks after the first MiB of a response.
    CORRUPTS_TAIL,
    /// Completes the stream after the first MiB.
    TRUNCATES_TAIL,
    /// Fails the stream after the first MiB if more was requested.
    FAILS_TAIL
  }

  private static final int HEAD_BYTES = 1 << 20;

  /// Deduplicates replicas in memory, since all fake nodes share the test JVM's heap.
  private static final Interner<ByteString> BLOCKS = Interners.newWeakInterner();

  private final int node;
  private final Map<ChunkId, StoredChunk> chunks = new ConcurrentHashMap<>();
  private final AtomicInteger reads = new AtomicInteger();
  private final Set<Object> readStarts = ConcurrentHashMap.newKeySet();
  private final AtomicInteger largeReads = new AtomicInteger();
  private final AtomicInteger rejectedWrites = new AtomicInteger();
  private final AtomicInteger corruptionReports = new AtomicInteger();
  private final List<Integer> puts = Collections.synchronizedList(new ArrayList<>());
  private volatile Behavior behavior = Behavior.HEALTHY;
  private volatile ReadFault readFault = ReadFault.NONE;
  private volatile UnaryOperator<Receipt.Builder> receiptRewriter = UnaryOperator.identity();
  private volatile Runnable onRead = () -> {};
  private volatile boolean frozen;
  private volatile int truncatedBytes;
  private volatile int blocksPerFrame = 1;

  public FakeStorage(int node) {
    this.node = node;
  }

  private record StoredChunk(int length, int blockBytes, List<ByteString> blocks) {}

  public void setBehavior(Behavior value) {
    behavior = value;
  }

  /// Runs a task at the start of every read, after counting it.
  public void onRead(Runnable task) {
    onRead = task;
  }

  public void setReadFault(ReadFault value) {
    readFault = value;
  }

  /// Applies `change` to every subsequent receipt.
  public void forge(UnaryOperator<Receipt.Builder> change) {
    receiptRewriter = change;
  }

  /// Stops consuming new write streams, so that flow control blocks the sender.
  public void freeze() {
    frozen = true;
  }

  /// Drops `bytes` from the end of every block read and reports the shortened length.
  public void truncateBlocks(int bytes) {
    truncatedBytes = bytes;
  }

  public void setBlocksPerFrame(int blocks) {
    blocksPerFrame = blocks;
  }

  /// Corrupts every stored block without changing its checksum, by XORing in the CRC-32C
  /// polynomial.
  public void forge() {
    byte[] polynomial = HexFormat.of().parseHex("f176ec0501");
    for (StoredChunk stored : chunks.values()) {
      stored
          .blocks()
          .replaceAll(block -> {
            byte[] bytes = block.toByteArray();
            for (int i = 0; i < polynomial.length; i++) {
              bytes[i] ^= polynomial[i];
            }
            return ByteString.copyFrom(bytes);
          });
    }
  }

  public int chunks() {
    return chunks.size();
  }

  /// Returns the number of chunks in each `Put` call.
  public List<Integer> puts() {
    return List.copyOf(puts);
  }

  public int reads() {
    return reads.get();
  }

  /// Returns the positions at which reads began, as values that can only be compared.
  public Set<Object> readStarts() {
    return Set.copyOf(readStarts);
  }

  /// Returns the number of reads served that requested more than 1 MiB.
  public int largeReads() {
    return largeReads.get();
  }

  public int rejectedWrites() {
    return rejectedWrites.get();
  }

  /// Returns how often clients have reported a replica on this node as corrupt.
  public int corruptionReports() {
    return corruptionReports.get();
  }

  /// Stores a chunk directly, without a write request.
  public void store(long chunk, List<ByteString> blocks) {
    chunks.put(
        ChunkId.newBuilder().setHigh(1).setLow(chunk).build(), new StoredChunk(0, 0, blocks));
  }

  public List<ByteString> allBlocks() {
    return chunks.values().stream().flatMap(stored -> stored.blocks().stream()).toList();
  }

  @Override
  public StreamObserver<WriteFrame> write(StreamObserver<Receipt> response) {
    if (frozen) {
      ((ServerCallStreamObserver<Receipt>) response).disableAutoRequest();
    }
    return new ChunkReceiver(response);
  }

  @Override
  public StreamObserver<PutRequest> put(StreamObserver<PutReply> response) {
    List<PutRequest> requests = new ArrayList<>();
    return new StreamObserver<>() {
      @Override
      public void onNext(PutRequest request) {
        requests.add(request);
      }

      @Override
      public void onError(Throwable failure) {}

      @Override
      public void onCompleted() {
        storeAll(requests, response);
      }
    };
  }

  private void storeAll(List<PutRequest> requests, StreamObserver<PutReply> response) {
    PutReply.Builder reply = PutReply.newBuilder();
    List<ChunkReceiver> receivers = new ArrayList<>();
    for (PutRequest request : requests) {
      if (request.hasHeader()) {
        receivers.add(new ChunkReceiver(new PutResults(receivers.size(), reply)));
      }
      ChunkReceiver receiver = receivers.get(receivers.size() - 1);
      if (request.hasHeader()) {
        receiver.onNext(WriteFrame.newBuilder().setHeader(request.getHeader()).build());
      }
      receiver.onNext(WriteFrame.newBuilder().setBlocks(request.getBlocks()).build());
      if (request.hasEnd()) {
        receiver.onNext(WriteFrame.newBuilder().setEnd(request.getEnd()).build());
      }
    }
    puts.add(receivers.size());
    if (reply.getResultsCount() > 0) {
      response.onNext(reply.build());
      response.onCompleted();
    }
  }

  /// Adds the outcome of one chunk to a batch's reply.
  private record PutResults(int index, PutReply.Builder reply) implements StreamObserver<Receipt> {
    @Override
    public void onNext(Receipt receipt) {
      reply.addResultsBuilder().setIndex(index).setReceipt(receipt);
    }

    @Override
    public void onError(Throwable failure) {
      reply.addResultsBuilder().setIndex(index).setFailure(ErrorTrailer.detail(failure).get());
    }

    @Override
    public void onCompleted() {}
  }

  /// Receives the frames of one chunk.
  private final class ChunkReceiver implements StreamObserver<WriteFrame> {
    private final StreamObserver<Receipt> response;
    private final List<ByteString> blocks = new ArrayList<>();
    private final CRC32C checksum = new CRC32C();
    private CapabilityProof proof = CapabilityProof.getDefaultInstance();
    private int blockBytes;
    private boolean finished;

    ChunkReceiver(StreamObserver<Receipt> response) {
      this.response = response;
    }

    @Override
    public void onNext(WriteFrame frame) {
      if (finished || behavior == Behavior.UNRESPONSIVE) {
        return;
      }
      if (behavior == Behavior.FAILING) {
        finished = true;
        response.onError(ErrorTrailer.exception(ErrorCode.NOT_SERVING, "not serving"));
        rejectedWrites.incrementAndGet();
      } else if (frame.hasHeader()) {
        proof = frame.getHeader().getCapability();
        blockBytes = frame.getHeader().getBlockBytes();
      } else if (frame.hasBlocks()) {
        append(frame.getBlocks());
      } else {
        end(frame.getEnd());
      }
    }

    private void append(EncryptedBlockBatch run) {
      ByteString payload = run.getPayload();
      checksum.update(payload.toByteArray());
      int offset = 0;
      for (int i = 0; i < run.getChecksumsCount(); i++) {
        int full = blockBytes + BlockLayout.TAG_BYTES;
        int length = run.getLengthsCount() > 0 ? run.getLengths(i) : full;
        int end = Math.min(payload.size(), offset + length);
        blocks.add(BLOCKS.intern(payload.substring(offset, end)));
        offset = end;
      }
    }

    private void end(WriteEnd end) {
      chunks.put(proof.getChunk(), new StoredChunk(end.getLength(), blockBytes, blocks));
      Receipt.Builder receipt =
          Receipt.newBuilder()
              .setPg(proof.getPg())
              .setEpoch(proof.getEpoch())
              .setNode(node)
              .setChunk(proof.getChunk())
              .setLength(end.getLength())
              .setChecksum((int) checksum.getValue() + (behavior == Behavior.CORRUPTING ? 1 : 0));
      response.onNext(receiptRewriter.apply(receipt).build());
      response.onCompleted();
    }

    @Override
    public void onError(Throwable failure) {
      finished = true;
    }

    @Override
    public void onCompleted() {
      finished = true;
    }
  }

  @Override
  public void read(ReadRequest request, StreamObserver<ReadFrame> response) {
    if (request.getSuspect()) {
      corruptionReports.incrementAndGet();
      response.onCompleted();
      return;
    }
    readStarts.add(List.of(request.getCapability().getChunk(), request.getFirstBlock()));
    reads.incrementAndGet();
    onRead.run();
    StoredChunk stored = chunks.get(request.getCapability().getChunk());
    if (behavior == Behavior.UNRESPONSIVE) {
      return;
    }
    if (behavior == Behavior.EMPTY_FRAMES) {
      response.onNext(ReadFrame.getDefaultInstance());
      return;
    }
    if (behavior == Behavior.SLOW) {
      Uninterruptibles.sleepUninterruptibly(1_500, TimeUnit.MILLISECONDS);
    }
    if (stored == null || behavior == Behavior.FAILING) {
      response.onError(ErrorTrailer.exception(ErrorCode.CHUNK_NOT_FOUND, "chunk not found"));
      return;
    }
    send(request, stored, response);
  }

  private void send(ReadRequest request, StoredChunk stored, StreamObserver<ReadFrame> response) {
    int headBlocks = HEAD_BYTES / Math.max(1, stored.blockBytes());
    boolean hasTail = request.getBlocks() > headBlocks;
    if (hasTail) {
      largeReads.incrementAndGet();
    }
    int blocks =
        switch (readFault) {
          case TRUNCATES, STALLS -> 1;
          case TRUNCATES_TAIL, FAILS_TAIL -> Math.min(headBlocks, request.getBlocks());
          case NONE, SWAPS, REPLAYS, CORRUPTS_TAIL -> request.getBlocks();
        };
    for (int i = 0; i < blocks; i += blocksPerFrame) {
      boolean corrupt =
          behavior == Behavior.CORRUPTING
              || (readFault == ReadFault.CORRUPTS_TAIL && i >= headBlocks);
      int count = Math.min(blocksPerFrame, blocks - i);
      response.onNext(frame(stored, request.getFirstBlock() + i, count, corrupt));
    }
    if (hasTail && readFault == ReadFault.FAILS_TAIL) {
      response.onError(ErrorTrailer.exception(ErrorCode.CAPABILITY_REFUSED, "capability expired"));
    } else if (readFault != ReadFault.STALLS) {
      response.onCompleted();
    }
  }

  private ReadFrame frame(StoredChunk stored, int firstBlock, int blocks, boolean corrupt) {
    EncryptedBlockBatch.Builder run = EncryptedBlockBatch.newBuilder().setFirstBlock(firstBlock);
    for (int block = firstBlock; block < firstBlock + blocks; block++) {
      byte[] whole = blockToSend(stored, block).toByteArray();
      byte[] bytes = Arrays.copyOf(whole, Math.max(0, whole.length - truncatedBytes));
      if (corrupt) {
        bytes[0] ^= 1;
      }
      CRC32C checksum = new CRC32C();
      checksum.update(bytes);
      run.addChecksums((int) checksum.getValue())
          .addLengths(bytes.length)
          .setPayload(run.getPayload().concat(ByteString.copyFrom(bytes)));
    }
    return ReadFrame.newBuilder()
        .setChunkLength(stored.length())
        .setBlockBytes(stored.blockBytes())
        .setBlocks(run)
        .build();
  }

  private ByteString blockToSend(StoredChunk stored, int block) {
    return switch (readFault) {
      case SWAPS -> stored.blocks().get(stored.blocks().size() - 1 - block);
      case REPLAYS ->
          chunks.values().stream()
              .filter(other -> !other.equals(stored))
              .findAny()
              .orElseThrow()
              .blocks()
              .get(block);
      case NONE, TRUNCATES, STALLS, CORRUPTS_TAIL, TRUNCATES_TAIL, FAILS_TAIL ->
          stored.blocks().get(block);
    };
  }
}
