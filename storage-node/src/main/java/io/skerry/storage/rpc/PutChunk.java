package io.skerry.storage.rpc;

import io.skerry.proto.rpc.PutRequest;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.WriteEnd;
import io.skerry.proto.rpc.WriteHeader;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkVerification;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.CommitGroup;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.chunk.IncomingChunkValidator;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.transport.marshal.BlockRun;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.marshal.BulkMethods;
import io.skerry.transport.security.PeerIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// One chunk of a [PutCall], with the same validation as in a [WriteCall]. Methods throw
/// [ChunkRefusedException]. Not thread-safe.
final class PutChunk {
  private final ChunkCallContext context;
  private final PeerIdentity caller;
  private final List<BulkMessage<PutRequest>> messages = new ArrayList<>();
  private Optional<PresentedCapability> capability = Optional.empty();
  private CiphertextDigest digest = CiphertextDigest.NONE;

  PutChunk(ChunkCallContext context, PeerIdentity caller) {
    this.context = context;
    this.caller = caller;
  }

  void add(BulkMessage<PutRequest> message) {
    messages.add(message);
  }

  /// Returns a description for the log.
  Object name() {
    return capability.<Object>map(PresentedCapability::key).orElse("unknown");
  }

  private WriteHeader header() {
    return messages.getFirst().envelope().getHeader();
  }

  private WriteEnd end() {
    return messages.getLast().envelope().getEnd();
  }

  /// Validates the chunk and adds it to `group`.
  ///
  /// @return empty if the chunk is already stored; the caller must then use [#verifyRepeated]
  Optional<CompletableFuture<ChunkRecord>> store(CommitGroup group) {
    PresentedCapability authorized =
        context.authorize(
            context.requireServing(), header().getCapability(), ChunkOperation.WRITE, caller);
    capability = Optional.of(authorized);
    context.space().get().requireFreeSpace();
    List<EncryptedBlock> blocks = validate(ChunkCallContext.isRelay(caller));
    ChunkKey key = authorized.key();
    int epoch = authorized.capability().epoch();
    try (ChunkWrite write = context.store().write(key, header().getBlockBytes(), epoch)) {
      return Optional.of(write.commitWith(group, blocks, end().getLength(), end().getChecksum()));
    } catch (ChunkRefusedException e) {
      if (e.code() == ErrorCode.CHUNK_CONFLICT && context.store().find(key).isPresent()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private List<EncryptedBlock> validate(boolean withDigest) {
    int maxBytes = capability.orElseThrow().capability().terms().maxBytes();
    var validator = new IncomingChunkValidator(header().getBlockBytes(), maxBytes);
    if (withDigest) {
      validator.enableDigest(CiphertextDigest.Algorithm.of(header().getSha512()));
    }
    List<EncryptedBlock> blocks = new ArrayList<>();
    for (BulkMessage<PutRequest> message : messages) {
      BlockRun run =
          message
              .run()
              .orElseThrow(() ->
                  new ChunkRefusedException(
                      ErrorCode.INVALID_ARGUMENT, "malformed put: it has no blocks"));
      blocks.addAll(validator.accept(ChunkMessages.run(run)));
    }
    validator.finish(end().getLength(), end().getChecksum());
    digest = validator.digest();
    return blocks;
  }

  /// Returns the receipt once the commit has succeeded, and recycles the buffers.
  Receipt onCommitted(ChunkRecord stored) {
    context.counters().chunksWritten().increment();
    for (BulkMessage<PutRequest> message : messages) {
      context.recordWrite(capability.orElseThrow().capability().terms(), message.payloadBytes());
      message.run().ifPresent(BulkMethods::release);
    }
    return context.receipt(caller, stored, stored.epoch(), digest);
  }

  /// Reads the stored chunk and returns a receipt if it equals this one.
  Receipt verifyRepeated() {
    PresentedCapability authorized = capability.orElseThrow();
    ChunkRecord existing =
        context
            .store()
            .find(authorized.key())
            .orElseThrow(() ->
                new ChunkRefusedException(
                    ErrorCode.CHUNK_CONFLICT, authorized.key() + " was recently deleted"));
    existing.requireMatch(end().getLength(), end().getChecksum());
    var _ = validate(/* withDigest= */ true);
    ChunkVerification.requireDigest(context.store(), existing, digest);
    return context.receipt(caller, existing, authorized.capability().epoch(), digest);
  }
}
