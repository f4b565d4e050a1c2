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
import io.skerry.proto.rpc.PutRequest;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.WriteEnd;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;

/// A storage node that keeps sealed chunks in memory, well-behaved or not.
public final class FakeStorage extends ChunkServiceImplBase {
  /// How the node treats calls.
  public enum Mood {
    WELL,
    /// Refuses every call.
    FAILING,
    /// Takes everything and never answers.
    SILENT,
    /// Answers reads after a second and a half.
    SLOW,
    /// Answers writes with a receipt for something else, reads with changed bytes.
    LYING,
    /// Answers reads with frames that have no blocks, and does not end them.
    BABBLING
  }

  /// What a node does to reads that it answers. The checksums that it sends are right.
  public enum Trick {
    NONE,
    /// Sends the blocks of a chunk in reverse, under the numbers that were asked for.
    SWAPS,
    /// Sends the blocks of another chunk.
    REPLAYS,
    /// Sends the first block, and says that this was all.
    TRUNCATES,
    /// Sends the first block, and nothing more.
    WITHHOLDS,
    /// Changes the blocks behind the first mebibyte of an answer.
    DAMAGES_FAR_ON,
    /// Says after a mebibyte that this was all.
    TRUNCATES_FAR_ON,
    /// Ends with an error after a mebibyte, if more was asked for.
    FAILS_FAR_ON
  }

  private static final int NEAR_BYTES = 1 << 20;

  /// The copies of a block share their memory: all nodes of all tests have one heap.
  private static final Interner<ByteString> BLOCKS = Interners.newWeakInterner();

  private final int node;
  private final Map<ChunkId, Stored> chunks = new ConcurrentHashMap<>();
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicInteger longReads = new AtomicInteger();
  private final AtomicInteger refused = new AtomicInteger();
  private final AtomicInteger doubts = new AtomicInteger();
  private volatile Mood mood = Mood.WELL;
  private volatile Trick trick = Trick.NONE;
  private volatile UnaryOperator<Receipt.Builder> forgery = UnaryOperator.identity();
  private volatile boolean frozen;
  private volatile int cut;
  private volatile int frameBlocks = 1;

  public FakeStorage(int node) {
    this.node = node;
  }

  private record Stored(int length, int blockBytes, List<ByteString> blocks) {}

  public void mood(Mood value) {
    mood = value;
  }

  public void trick(Trick value) {
    trick = value;
  }

  /// Changes the receipts that it gives.
  public void forge(UnaryOperator<Receipt.Builder> change) {
    forgery = change;
  }

  /// Takes nothing of new streams off the connection.
  public void freeze() {
    frozen = true;
  }

  /// Leaves out the last bytes of every block that is read, and says that it was so short.
  public void cut(int bytes) {
    cut = bytes;
  }

  /// How many blocks it sends in a frame.
  public void frameBlocks(int blocks) {
    frameBlocks = blocks;
  }

  /// Changes every block that is here now so that no checksum does: adds the polynomial of CRC-32C.
  public void forge() {
    byte[] polynomial = HexFormat.of().parseHex("f176ec0501");
    for (Stored stored : chunks.values()) {
      stored
          .blocks()
          .replaceAll(
              block -> {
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

  public int reads() {
    return reads.get();
  }

  /// Reads of more than a mebibyte that it has answered.
  public int longReads() {
    return longReads.get();
  }

  /// Writes that were refused.
  public int refused() {
    return refused.get();
  }

  /// How often somebody said that what came from here was damaged.
  public int doubts() {
    return doubts.get();
  }

  /// Everything that the node holds, for a search. Keeps a chunk that nobody has sent.
  public void keep(long chunk, List<ByteString> blocks) {
    chunks.put(ChunkId.newBuilder().setHigh(1).setLow(chunk).build(), new Stored(0, 0, blocks));
  }

  public List<ByteString> allBlocks() {
    return chunks.values().stream().flatMap(stored -> stored.blocks().stream()).toList();
  }

  @Override
  public StreamObserver<WriteFrame> write(StreamObserver<Receipt> response) {
    if (frozen) {
      ((ServerCallStreamObserver<Receipt>) response).disableAutoRequest();
    }
    return new Assembly(response);
  }

  @Override
  public void put(PutRequest request, StreamObserver<Receipt> response) {
    Assembly assembly = new Assembly(response);
    assembly.onNext(WriteFrame.newBuilder().setHeader(request.getHeader()).build());
    assembly.onNext(WriteFrame.newBuilder().setBlocks(request.getBlocks()).build());
    assembly.onNext(WriteFrame.newBuilder().setEnd(request.getEnd()).build());
  }

  /// One chunk that arrives.
  private final class Assembly implements StreamObserver<WriteFrame> {
    private final StreamObserver<Receipt> response;
    private final List<ByteString> blocks = new ArrayList<>();
    private final CRC32C checksum = new CRC32C();
    private CapabilityProof proof = CapabilityProof.getDefaultInstance();
    private int blockBytes;
    private boolean over;

    Assembly(StreamObserver<Receipt> response) {
      this.response = response;
    }

    @Override
    public void onNext(WriteFrame frame) {
      if (over || mood == Mood.SILENT) {
        return;
      }
      if (mood == Mood.FAILING) {
        over = true;
        response.onError(ErrorTrailer.exception(ErrorCode.NOT_SERVING, "cut off"));
        refused.incrementAndGet();
      } else if (frame.hasHeader()) {
        proof = frame.getHeader().getCapability();
        blockBytes = frame.getHeader().getBlockBytes();
      } else if (frame.hasBlocks()) {
        take(frame.getBlocks());
      } else {
        end(frame.getEnd());
      }
    }

    private void take(EncryptedBlockBatch run) {
      ByteString payload = run.getPayload();
      checksum.update(payload.toByteArray());
      int at = 0;
      for (int i = 0; i < run.getChecksumsCount(); i++) {
        int full = blockBytes + BlockLayout.TAG_BYTES;
        int length = run.getLengthsCount() > 0 ? run.getLengths(i) : full;
        int end = Math.min(payload.size(), at + length);
        blocks.add(BLOCKS.intern(payload.substring(at, end)));
        at = end;
      }
    }

    private void end(WriteEnd end) {
      chunks.put(proof.getChunk(), new Stored(end.getLength(), blockBytes, blocks));
      Receipt.Builder receipt =
          Receipt.newBuilder()
              .setPg(proof.getPg())
              .setEpoch(proof.getEpoch())
              .setNode(node)
              .setChunk(proof.getChunk())
              .setLength(end.getLength())
              .setChecksum((int) checksum.getValue() + (mood == Mood.LYING ? 1 : 0));
      response.onNext(forgery.apply(receipt).build());
      response.onCompleted();
    }

    @Override
    public void onError(Throwable failure) {
      over = true;
    }

    @Override
    public void onCompleted() {
      over = true;
    }
  }

  @Override
  public void read(ReadRequest request, StreamObserver<ReadFrame> response) {
    if (request.getSuspect()) {
      doubts.incrementAndGet();
      response.onCompleted();
      return;
    }
    reads.incrementAndGet();
    Stored stored = chunks.get(request.getCapability().getChunk());
    if (mood == Mood.SILENT) {
      return;
    }
    if (mood == Mood.BABBLING) {
      response.onNext(ReadFrame.getDefaultInstance());
      return;
    }
    if (mood == Mood.SLOW) {
      Uninterruptibles.sleepUninterruptibly(1_500, TimeUnit.MILLISECONDS);
    }
    if (stored == null || mood == Mood.FAILING) {
      response.onError(ErrorTrailer.exception(ErrorCode.CHUNK_NOT_FOUND, "not here"));
      return;
    }
    send(request, stored, response);
  }

  private void send(ReadRequest request, Stored stored, StreamObserver<ReadFrame> response) {
    int near = NEAR_BYTES / Math.max(1, stored.blockBytes());
    boolean far = request.getBlocks() > near;
    if (far) {
      longReads.incrementAndGet();
    }
    int blocks =
        switch (trick) {
          case TRUNCATES, WITHHOLDS -> 1;
          case TRUNCATES_FAR_ON, FAILS_FAR_ON -> Math.min(near, request.getBlocks());
          case NONE, SWAPS, REPLAYS, DAMAGES_FAR_ON -> request.getBlocks();
        };
    for (int i = 0; i < blocks; i += frameBlocks) {
      boolean damaged = mood == Mood.LYING || (trick == Trick.DAMAGES_FAR_ON && i >= near);
      int count = Math.min(frameBlocks, blocks - i);
      response.onNext(frame(stored, request.getFirstBlock() + i, count, damaged));
    }
    if (far && trick == Trick.FAILS_FAR_ON) {
      response.onError(ErrorTrailer.exception(ErrorCode.CAPABILITY_REFUSED, "it has expired"));
    } else if (trick != Trick.WITHHOLDS) {
      response.onCompleted();
    }
  }

  private ReadFrame frame(Stored stored, int firstBlock, int blocks, boolean damaged) {
    EncryptedBlockBatch.Builder run = EncryptedBlockBatch.newBuilder().setFirstBlock(firstBlock);
    for (int block = firstBlock; block < firstBlock + blocks; block++) {
      byte[] whole = shown(stored, block).toByteArray();
      byte[] bytes = Arrays.copyOf(whole, Math.max(0, whole.length - cut));
      if (damaged) {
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

  private ByteString shown(Stored stored, int block) {
    return switch (trick) {
      case SWAPS -> stored.blocks().get(stored.blocks().size() - 1 - block);
      case REPLAYS ->
          chunks.values().stream()
              .filter(other -> !other.equals(stored))
              .findAny()
              .orElseThrow()
              .blocks()
              .get(block);
      case NONE, TRUNCATES, WITHHOLDS, DAMAGES_FAR_ON, TRUNCATES_FAR_ON, FAILS_FAR_ON ->
          stored.blocks().get(block);
    };
  }
}
