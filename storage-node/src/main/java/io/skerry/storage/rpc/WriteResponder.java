package io.skerry.storage.rpc;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.skerry.proto.rpc.Receipt;
import io.skerry.transport.marshal.BlockRun;
import io.skerry.transport.marshal.BulkMethods;

/// The response side of a [WriteCall]. No method is called after the receipt or an error.
interface WriteResponder {
  /// Registers an action to run if the sender cancels. Must be called while the call is starting.
  void setCancelHandler(Runnable action);

  /// Requests one more frame.
  void request();

  /// Signals that the store no longer needs the blocks' buffer.
  void onStored(BlockRun blocks);

  void sendReceipt(Receipt receipt);

  void sendError(StatusRuntimeException reason);

  /// Returns the responder for a direct (not relayed) write.
  static WriteResponder of(ServerCallStreamObserver<Receipt> responses) {
    responses.disableAutoRequest();
    return new WriteResponder() {
      @Override
      public void setCancelHandler(Runnable action) {
        responses.setOnCancelHandler(action);
      }

      @Override
      public void request() {
        responses.request(1);
      }

      @Override
      public void onStored(BlockRun blocks) {
        BulkMethods.release(blocks);
      }

      @Override
      public void sendReceipt(Receipt receipt) {
        responses.onNext(receipt);
        responses.onCompleted();
      }

      @Override
      public void sendError(StatusRuntimeException reason) {
        responses.onError(reason);
      }
    };
  }
}
