package io.skerry.metadata.state;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;

/// The result of a command: success, with the IDs needed to build the response, or rejection.
public sealed interface Outcome {
  /// The command succeeded.
  ///
  /// @param ids command-specific values, starting with the inode ID if there is one
  /// @param chunks IDs of newly allocated chunks
  /// @param stepErrors the error messages of the failed steps of a command sequence
  record Done(List<Long> ids, List<ChunkId> chunks, List<String> stepErrors) implements Outcome {
    public Done {
      ids = List.copyOf(ids);
      chunks = List.copyOf(chunks);
      stepErrors = List.copyOf(stepErrors);
    }

    public Done(List<Long> ids, List<ChunkId> chunks) {
      this(ids, chunks, List.of());
    }
  }

  /// The command was rejected and changed nothing.
  ///
  /// @param message a human-readable reason
  record Rejected(ErrorCode code, String message) implements Outcome {}

  static Outcome done(Long... ids) {
    return new Done(List.of(ids), List.of());
  }

  static Outcome rejected(ErrorCode code, String message) {
    return new Rejected(code, message);
  }
}
