package io.skerry.client.fake;

import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.ClaimTaskReply;
import io.skerry.proto.rpc.ClaimTaskRequest;
import io.skerry.proto.rpc.CommitShardsRequest;
import io.skerry.proto.rpc.EncodeTask;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.TaskServiceGrpc.TaskServiceImplBase;
import java.util.concurrent.atomic.AtomicInteger;

/// A fake task service that assigns the same erasure coding task to every worker.
public final class FakeTasks extends TaskServiceImplBase {
  private final AtomicInteger shardCommits = new AtomicInteger();
  private volatile ClaimTaskReply reply = ClaimTaskReply.getDefaultInstance();

  public void setTask(EncodeTask task) {
    reply = ClaimTaskReply.newBuilder().setPending(true).setEncode(task).build();
  }

  public int shardCommits() {
    return shardCommits.get();
  }

  @Override
  public void claimTask(ClaimTaskRequest request, StreamObserver<ClaimTaskReply> response) {
    response.onNext(reply);
    response.onCompleted();
  }

  @Override
  public void commitShards(CommitShardsRequest request, StreamObserver<MutationReply> response) {
    shardCommits.incrementAndGet();
    response.onNext(MutationReply.getDefaultInstance());
    response.onCompleted();
  }
}
