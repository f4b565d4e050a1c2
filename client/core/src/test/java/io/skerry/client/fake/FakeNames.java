package io.skerry.client.fake;

import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.rpc.CreateDirectoryRequest;
import io.skerry.proto.rpc.FileType;
import io.skerry.proto.rpc.NamespaceServiceGrpc.NamespaceServiceImplBase;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/// Answers stat and makeDirectory with what a test lines up, and remembers the request numbers.
public final class FakeNames extends NamespaceServiceImplBase {
  private final Queue<Throwable> refusals = new ConcurrentLinkedQueue<>();
  private final List<RequestId> seen = new ArrayList<>();
  private final List<StatRequest> asked = new CopyOnWriteArrayList<>();
  private volatile boolean silent;

  /// The next call fails with this.
  public void refuseNext(Throwable failure) {
    refusals.add(failure);
  }

  /// From now on calls are taken and never answered.
  public void fallSilent() {
    silent = true;
  }

  public synchronized List<RequestId> seen() {
    return List.copyOf(seen);
  }

  /// Every question so far.
  public List<StatRequest> asked() {
    return asked;
  }

  @Override
  public void stat(StatRequest request, StreamObserver<StatReply> response) {
    asked.add(request);
    reply(response);
  }

  @Override
  public void createDirectory(CreateDirectoryRequest request, StreamObserver<StatReply> response) {
    synchronized (this) {
      seen.add(request.getId());
    }
    reply(response);
  }

  private void reply(StreamObserver<StatReply> response) {
    Throwable failure = refusals.poll();
    if (failure != null) {
      response.onError(failure);
    } else if (!silent) {
      response.onNext(
          StatReply.newBuilder()
              .setAttributes(Attributes.newBuilder().setInode(7).setType(FileType.DIRECTORY))
              .build());
      response.onCompleted();
    }
  }
}
