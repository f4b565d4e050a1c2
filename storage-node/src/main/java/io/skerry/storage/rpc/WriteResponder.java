package io.skerry.storage.rpc;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.skerry.proto.rpc.Receipt;
import io.skerry.transport.marshal.BlockRun;
import io.skerry.transport.marshal.BulkMethods;

/// The other end of a write. Gets a receipt or a refusal, and nothing afterwards.
interface WriteResponder {
  /// Runs this if the sender goes away. To be called while the call begins.
  void whenGone(Runnable action);

  /// Asks for one more frame.
  void request();

  /// The blocks are with the store, which needs their array no more.
  void stored(BlockRun blocks);

  void receipt(Receipt receipt);

  void refuse(StatusRuntimeException reason);

  /// One who writes to this node alone.
  static WriteResponder of(ServerCallStreamObserver<Receipt> responses) {
    responses.disableAutoRequest();
    return new WriteResponder() {
      @Override
      public void whenGone(Runnable action) {
        responses.setOnCancelHandler(action);
      }

      @Override
      public void request() {
        responses.request(1);
      }

      @Override
      public void stored(BlockRun blocks) {
        BulkMethods.release(blocks);
      }

      @Override
      public void receipt(Receipt receipt) {
        responses.onNext(receipt);
        responses.onCompleted();
      }

      @Override
      public void refuse(StatusRuntimeException reason) {
        responses.onError(reason);
      }
    };
  }
}
