package io.skerry.storage.transfer;

import io.skerry.proto.rpc.ReadFrame;
import io.skerry.transport.marshal.BulkMessage;
import java.util.Iterator;

/// The frames of a read from another node or an external store.
interface Frames extends Iterator<BulkMessage<ReadFrame>>, AutoCloseable {
  /// Cancels the rest of the read.
  @Override
  default void close() {}
}
