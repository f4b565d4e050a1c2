package io.skerry.storage.transfer;

import io.skerry.proto.rpc.ReadFrame;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.chunk.IncomingChunkValidator;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.marshal.BulkMethods;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Checks the frames that a source sends against a task's length, checksum and digest.
final class VerifiedRead {
  private final ReplicationTask task;
  private final Iterator<BulkMessage<ReadFrame>> frames;
  private final BulkMessage<ReadFrame> first;
  private final IncomingChunkValidator validator;

  /// The source sent wrong data, as opposed to a failure of the network or the local disk.
  static final class SourceMismatchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SourceMismatchException(String message) {
      super(message);
    }

    SourceMismatchException(ChunkRefusedException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /// Waits for the first frame.
  ///
  /// @throws SourceMismatchException if it describes another chunk
  VerifiedRead(ReplicationTask task, Iterator<BulkMessage<ReadFrame>> frames) {
    if (!frames.hasNext()) {
      throw new SourceMismatchException("the source returned no data");
    }
    this.task = task;
    this.frames = frames;
    this.first = frames.next();
    ReadFrame header = first.envelope();
    if (header.getChunkLength() != task.length() || header.getChunkChecksum() != task.checksum()) {
      throw new SourceMismatchException("the source returned a different length or checksum");
    }
    this.validator = checked(() -> new IncomingChunkValidator(header.getBlockBytes()));
    validator.enableDigest(task.digest().algorithm());
  }

  int blockBytes() {
    return first.envelope().getBlockBytes();
  }

  /// Reads all blocks and returns their number. They are unverified until this method returns.
  ///
  /// @throws SourceMismatchException if they do not match the task
  int forEachBlock(Consumer<EncryptedBlock> consumer) {
    int blocks = accept(first, consumer);
    while (frames.hasNext()) {
      blocks += accept(frames.next(), consumer);
    }
    if (!checked(this::finish)) {
      throw new SourceMismatchException("the data does not match the committed digest");
    }
    return blocks;
  }

  private boolean finish() {
    validator.finish(task.length(), task.checksum());
    return validator.digest().equals(task.digest());
  }

  private int accept(BulkMessage<ReadFrame> frame, Consumer<EncryptedBlock> consumer) {
    List<EncryptedBlock> blocks = checked(() -> ChunkFetcher.validate(validator, frame));
    blocks.forEach(consumer);
    frame.run().ifPresent(BulkMethods::release);
    return blocks.size();
  }

  private static <T> T checked(Supplier<T> validation) {
    try {
      return validation.get();
    } catch (ChunkRefusedException e) {
      throw new SourceMismatchException(e);
    }
  }
}
