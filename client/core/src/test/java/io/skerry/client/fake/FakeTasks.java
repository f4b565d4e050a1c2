package io.skerry.client.fake;

import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.ClaimTaskReply;
import io.skerry.proto.rpc.ClaimTaskRequest;
import io.skerry.proto.rpc.CommitShardsRequest;
import io.skerry.proto.rpc.EncodeTask;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.TaskServiceGrpc.TaskServiceImplBase;
import java.util.concurrent.atomic.AtomicInteger;

/// Gives everybody who asks the same chunk to cut into fragments.
public final class FakeTasks extends TaskServiceImplBase {
  private final AtomicInteger coded = new AtomicInteger();
  private volatile ClaimTaskReply reply = ClaimTaskReply.getDefaultInstance();

  public void give(EncodeTask task) {
    reply = ClaimTaskReply.newBuilder().setPending(true).setEncode(task).build();
  }

  /// How often fragments were put into the place of copies.
  public int coded() {
    return coded.get();
  }

  @Override
  public void claimTask(ClaimTaskRequest request, StreamObserver<ClaimTaskReply> response) {
    response.onNext(reply);
    response.onCompleted();
  }

  @Override
  public void commitShards(CommitShardsRequest request, StreamObserver<MutationReply> response) {
    coded.incrementAndGet();
    response.onNext(MutationReply.getDefaultInstance());
    response.onCompleted();
  }
}
