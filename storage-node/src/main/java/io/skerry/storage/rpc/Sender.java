package io.skerry.storage.rpc;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.skerry.proto.rpc.Receipt;
import io.skerry.transport.marshal.BlockRun;
import io.skerry.transport.marshal.BulkMethods;

/// The other end of a write. Gets a receipt or a refusal, and nothing afterwards.
interface Sender {
  /// Runs this if the sender goes away. To be called while the call begins.
  void whenGone(Runnable action);

  /// Asks for one more frame.
  void request();

  /// The blocks are with the store, which needs their array no more.
  void stored(BlockRun blocks);

  void receipt(Receipt receipt);

  void refuse(StatusRuntimeException why);

  /// One who writes to this node alone.
  static Sender of(ServerCallStreamObserver<Receipt> answers) {
    answers.disableAutoRequest();
    return new Sender() {
      @Override
      public void whenGone(Runnable action) {
        answers.setOnCancelHandler(action);
      }

      @Override
      public void request() {
        answers.request(1);
      }

      @Override
      public void stored(BlockRun blocks) {
        BulkMethods.release(blocks);
      }

      @Override
      public void receipt(Receipt receipt) {
        answers.onNext(receipt);
        answers.onCompleted();
      }

      @Override
      public void refuse(StatusRuntimeException why) {
        answers.onError(why);
      }
    };
  }
}
