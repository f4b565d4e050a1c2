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
import io.skerry.client.internal.time.OutageMonitor;
import io.skerry.proto.content.ContentKind;
import io.skerry.proto.rpc.ChunkId;
import io.skerry.proto.rpc.ExtentMappingInfo;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.Capability;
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
/// elsewhere under a new ID. A small chunk is sent when it ends, in a batch with others.
public final class PendingChunk {
  /// Size of a network frame; under half a G1 region on a small heap, to avoid humongous
  /// allocations.
  private static final int FRAME_BYTES = 256 * 1024;

  /// Every retry allocates a chunk and encrypts the data again.
  private static final long MAX_BACKOFF_MILLIS = 2_000;

  private final DataContext context;
  private final RemotePath path;
  private final WriteHandle handle;
  private final ChunkPreallocator allocator;
  private final long offset;
  private final int frameBytes;
  private final ChunkReservation memory;
  private final List<ExtentMappingInfo> extentMappings = new ArrayList<>();
  private byte[] buffer = new byte[0];
  private int bufferedBytes;
  private int pacedBytes;
  private int limit;
  private int maxLength = Integer.MAX_VALUE;

  /// The offset in the chunk of the file's first byte; negative if the chunk lacks it.
  private int fileStart;

  private ContentKind contentKind = ContentKind.PLAIN;
  private boolean packed;
  private boolean ended;
  private boolean inline;
  private Optional<EncryptedChunk> encrypted = Optional.empty();
  private Optional<LocatedChunk> allocation = Optional.empty();
  private Optional<ChunkUpload> upload = Optional.empty();
  private Optional<NewChunk> result = Optional.empty();

  public PendingChunk(
      DataContext context,
      RemotePath path,
      WriteHandle handle,
      ChunkPreallocator allocator,
      long offset) {
    this.context = context;
    this.path = path;
    this.handle = handle;
    this.allocator = allocator;
    this.offset = offset;
    this.fileStart = offset == 0 ? 0 : -1;
    this.memory = new ChunkReservation(context.budget());
    this.frameBytes = Math.max(1, FRAME_BYTES / handle.blockBytes()) * handle.blockBytes();
    this.limit = Math.min(chunkLimit(), frameBytes);
  }

  /// Returns the maximum chunk length: the namespace's setting, capped at half the memory budget.
  private int chunkLimit() {
    int affordable = (int) Math.min(Integer.MAX_VALUE, context.budget().bytes() / 2);
    int maxBytes = Math.min(handle.chunkBytes(), affordable);
    return Math.min(maxLength, Math.max(1, maxBytes / handle.blockBytes()) * handle.blockBytes());
  }

  /// Declares that at most this many bytes will be appended, so that no more memory is reserved.
  void limitLength(int bytes) {
    maxLength = Math.max(limit, bytes);
  }

  public boolean isFull() {
    return ended || length() >= limit;
  }

  public boolean canGrow() {
    return !ended && limit < chunkLimit() && (packed || extentMappings.isEmpty());
  }

  /// Maps the next `count` bytes to another file offset, if they fit in the first frame. The chunk
  /// then stops growing, because one live byte prevents collecting all of it (ADR 0015).
  boolean tryStartExtent(long fileOffset, int count) {
    boolean fits = encrypted.isEmpty() && count <= limit - bufferedBytes;
    if (fits) {
      startExtent(fileOffset);
    }
    return fits;
  }

  /// Maps the next bytes to another file offset and lets the chunk grow. It must not be full.
  void startPackedExtent(long fileOffset) {
    packed = true;
    startExtent(fileOffset);
  }

  private void startExtent(long fileOffset) {
    fileStart = fileOffset == 0 ? length() : fileStart;
    extentMappings.add(
        ExtentMappingInfo.newBuilder().setChunkOffset(length()).setOffset(fileOffset).build());
  }

  ChunkReservation memory() {
    return memory;
  }

  /// Reserves memory for more frames without waiting.
  boolean tryGrow() {
    return memory.tryReserve(step()) && raiseLimit(step());
  }

  /// Like [#tryGrow], but waits for active writers. The caller must hold no reservation.
  boolean growWithin(long millis) throws InterruptedException {
    return memory.reserveWhileWritersActive(step(), millis) && raiseLimit(step());
  }

  /// Waits for enough memory for a full chunk. The caller must hold no reservation.
  public boolean growFullyWithin(long millis) throws InterruptedException {
    int rest = chunkLimit() - limit;
    return memory.reserve(rest, millis) && raiseLimit(rest);
  }

  private int step() {
    long frames = Math.max(1, context.budget().step() / frameBytes);
    return (int) Math.min(frames * frameBytes, chunkLimit() - limit);
  }

  private boolean raiseLimit(int more) {
    limit += more;
    return true;
  }

  /// Returns whether all receipts have arrived, so that [#awaitStored] will not block.
  boolean hasAllReceipts() {
    return upload.filter(ChunkUpload::allReceived).isPresent();
  }

  private int length() {
    return encrypted.map(EncryptedChunk::length).orElse(0) + bufferedBytes;
  }

  /// Appends bytes up to the limit and returns their count. Whole frames are encrypted without
  /// copying.
  public int append(byte[] bytes, int from, int count)
      throws SkerryException, InterruptedException {
    int accepted = Math.min(count, limit - length());
    memory.beginWork();
    try {
      if (bufferedBytes + accepted >= frameBytes) {
        allocate();
        pace(length() + accepted);
      }
      appendAll(bytes, from, accepted);
    } finally {
      memory.endWork();
    }
    return accepted;
  }

  /// Must precede any change of state, so that the caller can repeat a call that failed here.
  private void allocate() throws SkerryException {
    if (allocation.isEmpty()) {
      allocation = Optional.of(allocator.take(Set.of()));
    }
  }

  /// Under a bandwidth limit, waits about four times per second rather than once per chunk.
  private void pace(int length) throws SkerryException {
    LocatedChunk target = allocation.orElseThrow();
    Capability.Terms terms = target.terms();
    if (terms.bandwidth() != 0
        && terms.maxBytes() < length
        && length - pacedBytes >= terms.bandwidth() / 4) {
      context.calls().pace(path, target.chunk(), length);
      pacedBytes = length;
    }
  }

  private void appendAll(byte[] bytes, int from, int accepted) throws InterruptedException {
    int consumed = 0;
    while (consumed < accepted) {
      if (bufferedBytes == 0 && accepted - consumed >= frameBytes) {
        encryptAndSend(bytes, from + consumed, frameBytes);
        consumed += frameBytes;
      } else {
        int piece = Math.min(accepted - consumed, frameBytes - bufferedBytes);
        appendToBuffer(bytes, from + consumed, piece);
        consumed += piece;
      }
    }
  }

  private void appendToBuffer(byte[] bytes, int from, int count) throws InterruptedException {
    int needed = bufferedBytes + count;
    if (needed > buffer.length) {
      buffer = Arrays.copyOf(buffer, Math.min(frameBytes, Math.max(needed, 2 * buffer.length)));
    }
    System.arraycopy(bytes, from, buffer, bufferedBytes, count);
    bufferedBytes = needed;
    if (bufferedBytes == frameBytes) {
      flushBuffer();
    }
  }

  private void flushBuffer() throws InterruptedException {
    encryptAndSend(buffer, 0, bufferedBytes);
    bufferedBytes = 0;
  }

  /// Encrypts and sends a frame. Frames are deferred until the chunk is too large for a batch, or
  /// until it is complete if it must be reserved.
  private void encryptAndSend(byte[] plain, int from, int count) throws InterruptedException {
    if (encrypted.isEmpty()) {
      LocatedChunk target = allocation.orElseThrow();
      // Inline chunks store no block lengths, so only a single-block chunk may be compressed.
      boolean multiBlock = inline && count > handle.blockBytes();
      encrypted =
          Optional.of(
              new EncryptedChunk(
                  handle.key().newCipher(target.chunk()),
                  handle.blockBytes(),
                  context.frames(),
                  multiBlock ? BlockCompressor.NONE : handle.compressor()));
    }
    EncryptedChunk chunk = encrypted.get();
    int start = fileStart - chunk.length();
    if (start >= 0 && start < count) {
      contentKind = ContentKind.of(plain, from + start, count - start);
    }
    boolean first = chunk.frames().isEmpty();
    if (upload.isEmpty()
        && !first
        && allocation.orElseThrow().terms().maxBytes() == BlockLayout.MAX_CHUNK_BYTES
        && !fitsInBatch(chunk.length() + count)) {
      startStreams(allocation.orElseThrow());
      for (BlockRun frame : chunk.frames()) {
        sendFrame(frame);
      }
    }
    BlockRun frame = chunk.add(plain, from, count);
    if (upload.isPresent()) {
      sendFrame(frame);
    }
    if (!first) {
      memory.frameFilled();
    }
  }

  private void startStreams(LocatedChunk target) {
    trackUpload(
        ChunkUpload.start(
            target,
            context.nodes(),
            handle
                .requirements(target)
                .expecting(allocator.lastChunkBytes())
                .withDigest(encrypted.orElseThrow().digestAlgorithm()),
            context.nodes().routes(target.members())));
  }

  /// Decides for a chunk of several frames. One that follows a large chunk is probably large too,
  /// and a relay saves more than a batch.
  private boolean fitsInBatch(int bytes) {
    return bytes <= ChunkUpload.MAX_PUT_BYTES
        && allocator.lastChunkBytes() < ChunkUpload.MAX_PUT_BYTES
        && !context.nodes().usesRelay(allocation.orElseThrow().members());
  }

  private void trackUpload(ChunkUpload attempt) {
    upload = Optional.of(attempt);
    allocator.uploads().add(attempt);
  }

  /// Ignores failures: [#awaitStored] uploads the whole chunk again.
  private void sendFrame(BlockRun frame) throws InterruptedException {
    ChunkUpload current = upload.orElseThrow();
    if (current.canReachQuorum()) {
      boolean unused = current.send(frame);
    }
  }

  /// Finishes the chunk for inline storage, sending nothing before the commit. Falls back to [#end]
  /// if it already has a full frame or several extents.
  public void endInline() throws SkerryException, InterruptedException {
    if (ended || encrypted.isPresent() || !extentMappings.isEmpty()) {
      end();
      return;
    }
    allocation = Optional.of(allocator.takeInline());
    ended = true;
    inline = true;
    flushBuffer();
  }

  /// Finishes the chunk and sends the rest without waiting for receipts.
  void end() throws SkerryException, InterruptedException {
    endUnsent().ifPresent(unsent -> ChunkUpload.sendPuts(List.of(unsent)));
  }

  /// Finishes the chunk. Returns its upload if the caller may send it together with others;
  /// otherwise [#end] sends it.
  Optional<ChunkUpload> endUnsent() throws SkerryException, InterruptedException {
    if (!ended) {
      finish();
    }
    if (upload.isEmpty() && !inline) {
      uploadWhole();
    }
    return upload.filter(ChunkUpload::isUnsent);
  }

  private void finish() throws SkerryException, InterruptedException {
    allocate();
    ended = true;
    if (bufferedBytes > 0) {
      flushBuffer();
    }
    EncryptedChunk chunk = encrypted.orElseThrow();
    allocator.setLastChunkBytes((int) chunk.summary().encryptedBytes());
    upload.filter(ChunkUpload::canReachQuorum).ifPresent(it -> it.end(chunk));
  }

  /// Starts or prepares the upload of a complete chunk of which nothing has been sent.
  private void uploadWhole() throws SkerryException {
    EncryptedChunk chunk = encrypted.orElseThrow();
    boolean deferred = allocation.orElseThrow().terms().maxBytes() < BlockLayout.MAX_CHUNK_BYTES;
    LocatedChunk target = reserve();
    if (deferred && chunk.frames().size() > 1 && !fitsInBatch(chunk.length())) {
      startStreams(target);
      upload.orElseThrow().sendWhole(chunk);
    } else {
      trackUpload(
          ChunkUpload.preparePut(target, context.nodes(), handle.requirements(target), chunk));
    }
  }

  private LocatedChunk reserve() throws SkerryException {
    var extents =
        NewChunk.newBuilder().setOffset(offset).setLength(length()).addAllMappings(extentMappings);
    return allocator
        .reserver()
        .reserve(allocation.orElseThrow(), length(), CommitTracker.end(extents));
  }

  /// Waits until the chunk is durable, retrying on other nodes if necessary, and releases its
  /// memory.
  public NewChunk awaitStored() throws SkerryException, InterruptedException {
    try {
      return result.isPresent() ? result.get() : store();
    } finally {
      release();
    }
  }

  /// Stores the chunk, so that [#awaitStored] returns immediately. On failure the data stays
  /// buffered.
  void storeOrKeep() throws SkerryException, InterruptedException {
    try {
      if (result.isEmpty()) {
        result = Optional.of(store());
      }
    } finally {
      memory.endWork();
    }
  }

  private NewChunk store() throws SkerryException, InterruptedException {
    memory.beginWork();
    end();
    if (inline) {
      return withInlineData();
    }
    ChunkUpload last = upload.orElseThrow();
    if (last.located().session() != 0 && !context.calls().isSessionAlive(path, last.located())) {
      last.cancel(); // the session may have ended; upload the data again
      trackUpload(retryUpload(Set.of()));
    }
    var unused = encrypted.orElseThrow().digest(); // hash while the nodes sync
    try (OutageMonitor.Wait wait = context.outages().begin(OutageMonitor.Servers.STORAGE)) {
      return awaitQuorum(wait);
    }
  }

  private NewChunk awaitQuorum(OutageMonitor.Wait wait)
      throws SkerryException, InterruptedException {
    ChunkUpload last = upload.orElseThrow();
    Optional<List<Receipt>> receipts = last.awaitReceipts();
    Set<Integer> failed = new TreeSet<>();
    Deadline deadline = Deadline.after(context.callTimeout().toNanos(), TimeUnit.NANOSECONDS);
    Backoff backoff = context.outages().isHard() ? new Backoff(MAX_BACKOFF_MILLIS) : new Backoff();
    while (receipts.isEmpty()) {
      failed.addAll(last.faultyNodes());
      String reason = last.failures();
      last.cancel();
      wait.onRetry(reason);
      if (context.outages().isHard()) {
        deadline = Deadline.after(MAX_BACKOFF_MILLIS, TimeUnit.MILLISECONDS);
      } else if (deadline.isExpired()) {
        throw path.failure(
            ErrorCode.NOT_ENOUGH_REPLICAS,
            "too few storage nodes accepted the data (" + reason + ')');
      }
      backoff.sleep(deadline);
      last = retryUpload(failed);
      trackUpload(last);
      receipts = last.awaitReceipts();
    }
    wait.onResponse();
    return withReceipts(last.located(), receipts.get());
  }

  private ChunkUpload retryUpload(Set<Integer> failed)
      throws SkerryException, InterruptedException {
    LocatedChunk next = allocator.take(failed);
    allocator.release(allocation.orElseThrow());
    allocation = Optional.of(next);
    EncryptedChunk chunk = encrypted.orElseThrow();
    chunk.reencrypt(handle.key().newCipher(next.chunk()));
    upload = Optional.empty(); // its receipts must not be used if the reservation fails
    LocatedChunk target = reserve();
    // Retries go directly to each replica, without relays.
    if (chunk.length() <= ChunkUpload.MAX_PUT_BYTES) {
      ChunkUpload put =
          ChunkUpload.preparePut(target, context.nodes(), handle.requirements(target), chunk);
      ChunkUpload.sendPuts(List.of(put));
      return put;
    }
    ChunkUpload attempt = ChunkUpload.start(target, context.nodes(), handle.requirements(target));
    for (BlockRun frame : chunk.frames()) {
      if (!attempt.send(frame)) {
        return attempt;
      }
    }
    attempt.end(chunk);
    return attempt;
  }

  private NewChunk withReceipts(LocatedChunk target, List<Receipt> receipts)
      throws SkerryException {
    allocator.recordStored(target);
    return describe(target)
        .addAllReceipts(receipts)
        .setCiphertextDigest(ByteString.copyFrom(encrypted.orElseThrow().digest().toBytes()))
        .setStoredBytes((int) encrypted.orElseThrow().storedBytes())
        .build();
  }

  private NewChunk withInlineData() {
    EncryptedChunk chunk = encrypted.orElseThrow();
    BlockRun frame = chunk.frames().get(0);
    return describe(allocation.orElseThrow())
        .setCiphertext(ByteString.copyFrom(frame.bytes(), frame.offset(), frame.length()))
        .setChecksum(chunk.checksum())
        .build();
  }

  private NewChunk.Builder describe(LocatedChunk target) {
    return NewChunk.newBuilder()
        .setOffset(offset)
        .setChunk(ChunkId.newBuilder().setHigh(target.chunk().high()).setLow(target.chunk().low()))
        .setLength(length())
        .setSalt(ByteString.copyFrom(encrypted.orElseThrow().salt().toBytes()))
        .setContentKind(contentKind.number())
        .addAllMappings(extentMappings);
  }

  /// Cancels the upload and releases the memory.
  public void abandon() {
    upload.ifPresent(ChunkUpload::cancel);
    release();
  }

  private void release() {
    memory.release();
    boolean buffersUnused = inline || hasAllReceipts();
    encrypted.ifPresent(chunk -> chunk.release(buffersUnused));
  }
}
