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

/// Serves `stat` and `createDirectory` with injectable failures, and records the requests.
public final class FakeNamespaceService extends NamespaceServiceImplBase {
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final List<RequestId> requestIds = new ArrayList<>();
  private final List<StatRequest> statRequests = new CopyOnWriteArrayList<>();
  private volatile boolean unresponsive;

  /// Queues a failure for the next request.
  public void failNext(Throwable failure) {
    failures.add(failure);
  }

  /// Accepts subsequent requests without responding.
  public void stopResponding() {
    unresponsive = true;
  }

  public synchronized List<RequestId> requestIds() {
    return List.copyOf(requestIds);
  }

  public List<StatRequest> statRequests() {
    return statRequests;
  }

  @Override
  public void stat(StatRequest request, StreamObserver<StatReply> response) {
    statRequests.add(request);
    reply(response);
  }

  @Override
  public void createDirectory(CreateDirectoryRequest request, StreamObserver<StatReply> response) {
    synchronized (this) {
      requestIds.add(request.getId());
    }
    reply(response);
  }

  private void reply(StreamObserver<StatReply> response) {
    Throwable failure = failures.poll();
    if (failure != null) {
      response.onError(failure);
    } else if (!unresponsive) {
      response.onNext(
          StatReply.newBuilder()
              .setAttributes(Attributes.newBuilder().setInode(7).setType(FileType.DIRECTORY))
              .build());
      response.onCompleted();
    }
  }
}
