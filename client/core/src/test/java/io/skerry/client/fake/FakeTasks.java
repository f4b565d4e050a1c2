package io.skerry.client.fake;

import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.CodeChunkRequest;
import io.skerry.proto.rpc.CodeTask;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.TakeTaskReply;
import io.skerry.proto.rpc.TakeTaskRequest;
import io.skerry.proto.rpc.TaskServiceGrpc.TaskServiceImplBase;
import java.util.concurrent.atomic.AtomicInteger;

/// Gives everybody who asks the same chunk to cut into fragments.
public final class FakeTasks extends TaskServiceImplBase {
  private final AtomicInteger coded = new AtomicInteger();
  private volatile TakeTaskReply reply = TakeTaskReply.getDefaultInstance();

  public void give(CodeTask task) {
    reply = TakeTaskReply.newBuilder().setWaiting(true).setCode(task).build();
  }

  /// How often fragments were put into the place of copies.
  public int coded() {
    return coded.get();
  }

  @Override
  public void takeTask(TakeTaskRequest request, StreamObserver<TakeTaskReply> response) {
    response.onNext(reply);
    response.onCompleted();
  }

  @Override
  public void codeChunk(CodeChunkRequest request, StreamObserver<MutationReply> response) {
    coded.incrementAndGet();
    response.onNext(MutationReply.getDefaultInstance());
    response.onCompleted();
  }
}
