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

/// A run of a file's bytes that becomes one chunk, or several short ones. It is kept, sealed, until
/// enough nodes have confirmed it, so that it can be sealed again and stored elsewhere under a new
/// id. A chunk that fits into one frame is sent in one message.
public final class PendingChunk {
  /// One frame on the wire; below half a region of a small heap.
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

  /// What a chunk may hold here: what the policy wants, and no more than half of the memory.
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

  /// Lets the next bytes belong to another place of the file, if so many fit into the first frame.
  /// No more follow then: one byte that is alive keeps a whole chunk (ADR 0138).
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

  /// Takes room for some more frames if it is free now.
  boolean tryGrow() {
    return memory.tryTake(step()) && grown(step());
  }

  /// The same, waiting for writers that are at work. The caller must hold no memory.
  boolean growWithin(long millis) throws InterruptedException {
    return memory.takeFromWriters(step(), millis) && grown(step());
  }

  /// Waits for room for a whole chunk. The caller must hold no memory.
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

  /// Whether settling has nothing to wait for.
  boolean received() {
    return upload.filter(ChunkUpload::allReceived).isPresent();
  }

  private int length() {
    return encrypted.map(EncryptedChunk::length).orElse(0) + openBytes;
  }

  /// Takes bytes, at most up to the limit. Whole frames are sealed from where they lie.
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

  /// Seals a frame. The first one waits for the second: a chunk of one frame is sent otherwise.
  private void ship(byte[] plain, int from, int count)
      throws SkerryException, InterruptedException {
    if (encrypted.isEmpty()) {
      LocatedChunk place = inline ? supply.takeInline() : supply.take(Set.of());
      placed = Optional.of(place);
      // Where the blocks of an inline chunk begin nothing says: one alone may be compressed.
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

  /// A failed attempt stays failed; settling stores everything again.
  private void sendOn(BlockRun frame) throws InterruptedException {
    ChunkUpload current = upload.orElseThrow();
    if (current.viable()) {
      boolean unused = current.send(frame);
    }
  }

  /// No byte follows, and the metadata service will keep them: nothing is sent before the commit.
  /// Of a chunk that is partly on its way already the rest is sent after it.
  public void endInline() throws SkerryException, InterruptedException {
    if (ended || encrypted.isPresent() || !jumps.isEmpty()) {
      end();
      return;
    }
    ended = true;
    inline = true;
    shipOpen();
  }

  /// No byte follows: sends the rest without waiting for receipts.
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

  /// Waits until the chunk is stored, here or elsewhere, and gives its memory back.
  public NewChunk settle() throws SkerryException, InterruptedException {
    try {
      return result.isPresent() ? result.get() : store();
    } finally {
      release();
    }
  }

  /// Whether the chunk could be stored, so that settling is done at once. If not, its bytes are
  /// still here.
  boolean tryStore() throws InterruptedException {
    try {
      result = Optional.of(store());
      return true;
    } catch (SkerryException e) {
      return false; // whoever settles it tries again, and is told why if that fails, too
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
      last.cancel(); // the chunk may have gone with that session; its bytes are still here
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
            path + ": too few storage nodes took the data (" + reason + ')');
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
    // What did not get there by way of others is sent to each.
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

  /// Stops everything and gives the memory back.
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
