package io.skerry.client.internal.write;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.buffer.ChunkReservation;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.content.WriteHandle;
import io.skerry.client.internal.crypto.BlockCompressor;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.storage.ChunkUpload;
import io.skerry.client.internal.storage.EncryptedChunk;
import io.skerry.client.internal.time.Backoff;
import io.skerry.proto.rpc.ChunkId;
import io.skerry.proto.rpc.Jump;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.marshal.BlockRun;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// A chunk being written, containing one file range or several short ones. Its ciphertext is
/// buffered until a write quorum acknowledges it, so that it can be re-encrypted and stored
/// elsewhere under a new ID. A single-frame chunk is sent in one message.
public final class PendingChunk {
  /// Size of a network frame; under half a G1 region on a small heap, to avoid humongous
  /// allocations.
  private static final int FRAME_BYTES = 256 * 1024;

  private final DataContext context;
  private final RemotePath path;
  private final WriteHandle handle;
  private final ChunkPreallocator supply;
  private final long offset;
  private final int frameBytes;
  private final ChunkReservation memory;
  private final List<Jump> jumps = new ArrayList<>();
  private byte[] open = new byte[0];
  private int openBytes;
  private int limit;
  private boolean ended;
  private boolean inline;
  private Optional<EncryptedChunk> encrypted = Optional.empty();
  private Optional<LocatedChunk> placed = Optional.empty();
  private Optional<ChunkUpload> upload = Optional.empty();
  private Optional<NewChunk> result = Optional.empty();

  public PendingChunk(
      DataContext context,
      RemotePath path,
      WriteHandle handle,
      ChunkPreallocator supply,
      long offset) {
    this.context = context;
    this.path = path;
    this.handle = handle;
    this.supply = supply;
    this.offset = offset;
    this.memory = new ChunkReservation(context.budget());
    this.frameBytes = Math.max(1, FRAME_BYTES / handle.blockBytes()) * handle.blockBytes();
    this.limit = Math.min(chunkLimit(), frameBytes);
  }

  /// Returns the maximum chunk length: the namespace's setting, capped at half the memory budget.
  private int chunkLimit() {
    int affordable = (int) Math.min(Integer.MAX_VALUE, context.budget().bytes() / 2);
    int wanted = Math.min(handle.chunkBytes(), affordable);
    return Math.max(1, wanted / handle.blockBytes()) * handle.blockBytes();
  }

  public boolean full() {
    return length() >= limit;
  }

  public boolean growable() {
    return limit < chunkLimit() && jumps.isEmpty();
  }

  /// Maps the next `count` bytes to another file offset, if they fit in the first frame. The chunk
  /// then stops growing, because one live byte prevents collecting all of it (ADR 0138).
  boolean jump(long place, int count) {
    boolean fits = encrypted.isEmpty() && count <= limit - openBytes;
    if (fits) {
      jumps.add(Jump.newBuilder().setChunkOffset(openBytes).setOffset(place).build());
    }
    return fits;
  }

  ChunkReservation memory() {
    return memory;
  }

  /// Reserves memory for more frames without waiting.
  boolean tryGrow() {
    return memory.tryTake(step()) && grown(step());
  }

  /// Like [#tryGrow], but waits for active writers. The caller must hold no reservation.
  boolean growWithin(long millis) throws InterruptedException {
    return memory.takeFromWriters(step(), millis) && grown(step());
  }

  /// Waits for enough memory for a full chunk. The caller must hold no reservation.
  public boolean growFullyWithin(long millis) throws InterruptedException {
    int rest = chunkLimit() - limit;
    return memory.take(rest, millis) && grown(rest);
  }

  private int step() {
    long frames = Math.max(1, context.budget().step() / frameBytes);
    return (int) Math.min(frames * frameBytes, chunkLimit() - limit);
  }

  private boolean grown(int more) {
    limit += more;
    return true;
  }

  /// Returns whether all receipts have arrived, so that [#awaitStored] will not block.
  boolean received() {
    return upload.filter(ChunkUpload::allReceived).isPresent();
  }

  private int length() {
    return encrypted.map(EncryptedChunk::length).orElse(0) + openBytes;
  }

  /// Appends bytes up to the limit and returns their count. Whole frames are encrypted without
  /// copying.
  public int append(byte[] bytes, int from, int count)
      throws SkerryException, InterruptedException {
    int wanted = Math.min(count, limit - length());
    memory.beginWork();
    try {
      appendAll(bytes, from, wanted);
    } finally {
      memory.endWork();
    }
    return wanted;
  }

  private void appendAll(byte[] bytes, int from, int wanted)
      throws SkerryException, InterruptedException {
    int taken = 0;
    while (taken < wanted) {
      if (openBytes == 0 && wanted - taken >= frameBytes) {
        ship(bytes, from + taken, frameBytes);
        taken += frameBytes;
      } else {
        int piece = Math.min(wanted - taken, frameBytes - openBytes);
        keep(bytes, from + taken, piece);
        taken += piece;
      }
    }
  }

  private void keep(byte[] bytes, int from, int count)
      throws SkerryException, InterruptedException {
    int needed = openBytes + count;
    if (needed > open.length) {
      open = Arrays.copyOf(open, Math.min(frameBytes, Math.max(needed, 2 * open.length)));
    }
    System.arraycopy(bytes, from, open, openBytes, count);
    openBytes = needed;
    if (openBytes == frameBytes) {
      shipOpen();
    }
  }

  private void shipOpen() throws SkerryException, InterruptedException {
    ship(open, 0, openBytes);
    openBytes = 0;
  }

  /// Encrypts and sends a frame. The first is deferred until the second, because single-frame
  /// chunks use a different RPC.
  private void ship(byte[] plain, int from, int count)
      throws SkerryException, InterruptedException {
    if (encrypted.isEmpty()) {
      LocatedChunk place = inline ? supply.takeInline() : supply.take(Set.of());
      placed = Optional.of(place);
      // Inline chunks store no block lengths, so only a single-block chunk may be compressed.
      boolean several = inline && count > handle.blockBytes();
      encrypted =
          Optional.of(
              new EncryptedChunk(
                  handle.key().cipher(place.chunk()),
                  handle.blockBytes(),
                  context.frames(),
                  several ? BlockCompressor.NONE : handle.compressor()));
      encrypted.get().add(plain, from, count);
      return;
    }
    EncryptedChunk chunk = encrypted.get();
    if (upload.isEmpty()) {
      LocatedChunk place = placed.orElseThrow();
      begun(
          ChunkUpload.start(
              place,
              context.nodes(),
              handle.terms(place),
              context.nodes().routes(place.members())));
      sendOn(chunk.frames().get(0));
    }
    sendOn(chunk.add(plain, from, count));
    memory.frameFilled();
  }

  private void begun(ChunkUpload attempt) {
    upload = Optional.of(attempt);
    supply.uploads().add(attempt);
  }

  /// Ignores failures: [#awaitStored] uploads the whole chunk again.
  private void sendOn(BlockRun frame) throws InterruptedException {
    ChunkUpload current = upload.orElseThrow();
    if (current.viable()) {
      boolean unused = current.send(frame);
    }
  }

  /// Finishes the chunk for inline storage, sending nothing before the commit. Falls back to [#end]
  /// if it already has a full frame or several extents.
  public void endInline() throws SkerryException, InterruptedException {
    if (ended || encrypted.isPresent() || !jumps.isEmpty()) {
      end();
      return;
    }
    ended = true;
    inline = true;
    shipOpen();
  }

  /// Finishes the chunk and sends the rest without waiting for receipts.
  void end() throws SkerryException, InterruptedException {
    if (ended) {
      return;
    }
    ended = true;
    if (openBytes > 0) {
      shipOpen();
    }
    EncryptedChunk chunk = encrypted.orElseThrow();
    if (upload.isEmpty()) {
      begun(
          ChunkUpload.put(
              placed.orElseThrow(), context.nodes(), handle.terms(placed.orElseThrow()), chunk));
    } else if (upload.get().viable()) {
      upload.get().end(chunk.sum());
    }
  }

  /// Waits until the chunk is durable, retrying on other nodes if necessary, and releases its
  /// memory.
  public NewChunk settle() throws SkerryException, InterruptedException {
    try {
      return result.isPresent() ? result.get() : store();
    } finally {
      release();
    }
  }

  /// Tries to store the chunk, so that [#awaitStored] returns immediately. On failure the data
  /// stays buffered.
  boolean tryStore() throws InterruptedException {
    try {
      result = Optional.of(store());
      return true;
    } catch (SkerryException e) {
      return false; // awaitStored retries and reports the error
    } finally {
      memory.endWork();
    }
  }

  private NewChunk store() throws SkerryException, InterruptedException {
    memory.beginWork();
    end();
    if (inline) {
      return withBytes();
    }
    ChunkUpload last = upload.orElseThrow();
    if (last.placed().session() != 0 && !context.calls().lives(path, last.placed())) {
      last.cancel(); // the allocation ended with its session; upload the data again
      last = again(Set.of());
      begun(last);
    }
    Optional<List<Receipt>> receipts = last.receipts();
    Set<Integer> failed = new TreeSet<>();
    Deadline deadline = Deadline.after(context.callTimeout().toNanos(), TimeUnit.NANOSECONDS);
    Backoff pause = new Backoff();
    while (receipts.isEmpty()) {
      failed.addAll(last.blamedNodes());
      String reason = last.failures();
      last.cancel();
      if (deadline.isExpired()) {
        throw new SkerryException(
            ErrorCode.NOT_ENOUGH_COPIES,
            path.toString(),
            path + ": too few storage nodes accepted the data (" + reason + ')');
      }
      pause.take(deadline);
      last = again(failed);
      begun(last);
      receipts = last.receipts();
    }
    return stored(last.placed(), receipts.get());
  }

  private ChunkUpload again(Set<Integer> failed) throws SkerryException, InterruptedException {
    LocatedChunk place = supply.take(failed);
    EncryptedChunk chunk = encrypted.orElseThrow();
    chunk.encryptAgain(handle.key().cipher(place.chunk()));
    if (chunk.frames().size() == 1) {
      return ChunkUpload.put(place, context.nodes(), handle.terms(place), chunk);
    }
    // Retries go directly to each replica, without relays.
    ChunkUpload attempt = ChunkUpload.start(place, context.nodes(), handle.terms(place));
    for (BlockRun frame : chunk.frames()) {
      if (!attempt.send(frame)) {
        return attempt;
      }
    }
    attempt.end(chunk.sum());
    return attempt;
  }

  private NewChunk stored(LocatedChunk place, List<Receipt> receipts) throws SkerryException {
    supply.stored(place);
    return named(place).addAllReceipts(receipts).build();
  }

  private NewChunk withBytes() {
    EncryptedChunk chunk = encrypted.orElseThrow();
    BlockRun frame = chunk.frames().get(0);
    return named(placed.orElseThrow())
        .setSealed(ByteString.copyFrom(frame.bytes(), frame.offset(), frame.length()))
        .setChecksum(chunk.checksum())
        .build();
  }

  private NewChunk.Builder named(LocatedChunk place) {
    return NewChunk.newBuilder()
        .setOffset(offset)
        .setChunk(ChunkId.newBuilder().setHigh(place.chunk().high()).setLow(place.chunk().low()))
        .setLength(length())
        .addAllJumps(jumps);
  }

  /// Cancels the upload and releases the memory.
  public void abandon() {
    upload.ifPresent(ChunkUpload::cancel);
    release();
  }

  private void release() {
    memory.giveBack();
    boolean nobodyHolds = inline || received();
    encrypted.ifPresent(chunk -> chunk.release(nobodyHolds));
  }
}
