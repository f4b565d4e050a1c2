package io.skerry.client.fake;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.EndSessionRequest;
import io.skerry.proto.rpc.FileLeaseInfo;
import io.skerry.proto.rpc.LeaseChunksReply;
import io.skerry.proto.rpc.LeaseChunksRequest;
import io.skerry.proto.rpc.LeaseFilesReply;
import io.skerry.proto.rpc.LeaseFilesRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.OpenSessionReply;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.ReleaseAllocationsRequest;
import io.skerry.proto.rpc.RenewSessionReply;
import io.skerry.proto.rpc.RenewSessionRequest;
import io.skerry.proto.rpc.ServerList;
import io.skerry.proto.rpc.SessionServiceGrpc.SessionServiceImplBase;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Gives out sessions 1, 2, 3 ... and counts what happens to them.
public final class FakeSessions extends SessionServiceImplBase {
  private final AtomicInteger opened = new AtomicInteger();
  private final List<RenewSessionRequest> renewals = new CopyOnWriteArrayList<>();
  private final AtomicInteger ended = new AtomicInteger();
  private final List<LeaseFilesRequest> holds = new CopyOnWriteArrayList<>();
  private final List<ReleaseAllocationsRequest> releases = new CopyOnWriteArrayList<>();
  private volatile String deaf = "";
  private final List<ServerCallStreamObserver<LeaseChunksReply>> gathered = new ArrayList<>();
  private final AtomicInteger gatherings = new AtomicInteger();
  private volatile int together;
  private final int leaseMillis;
  private volatile int restMillis;
  private volatile int expired;
  private volatile ServerList servers = ServerList.getDefaultInstance();

  public FakeSessions(int leaseMillis) {
    this.leaseMillis = leaseMillis;
  }

  /// Who opens a session is told of these.
  public void tell(ServerList all) {
    servers = all;
  }

  public int opened() {
    return opened.get();
  }

  public int renewed() {
    return renewals.size();
  }

  public List<RenewSessionRequest> renewals() {
    return renewals;
  }

  /// Idle sessions may be silent for so long.
  public void rest(int millis) {
    restMillis = millis;
  }

  /// The sessions that there are now are renewed no more.
  public void expire() {
    expired = opened.get();
  }

  public int ended() {
    return ended.get();
  }

  /// What the client has said that it has open.
  public List<LeaseFilesRequest> holds() {
    return holds;
  }

  /// Nobody answers what is said to be open in this namespace.
  public void deafTo(String namespace) {
    deaf = namespace;
  }

  /// All versions that are open are gone. Calls that hold their chunks are answered when so many
  /// wait at once.
  public void replaceVersions(int calls) {
    together = calls;
  }

  /// How often that has happened.
  public int gatherings() {
    return gatherings.get();
  }

  @Override
  public synchronized void leaseChunks(
      LeaseChunksRequest request, StreamObserver<LeaseChunksReply> response) {
    if (together == 0) {
      super.leaseChunks(request, response);
      return;
    }
    gathered.removeIf(ServerCallStreamObserver::isCancelled);
    gathered.add((ServerCallStreamObserver<LeaseChunksReply>) response);
    if (gathered.size() == together) {
      for (StreamObserver<LeaseChunksReply> waiting : gathered) {
        waiting.onNext(LeaseChunksReply.getDefaultInstance());
        waiting.onCompleted();
      }
      gathered.clear();
      gatherings.incrementAndGet();
    }
  }

  public List<ReleaseAllocationsRequest> releases() {
    return releases;
  }

  @Override
  public void releaseAllocations(
      ReleaseAllocationsRequest request, StreamObserver<MutationReply> response) {
    releases.add(request);
    response.onNext(MutationReply.getDefaultInstance());
    response.onCompleted();
  }

  @Override
  public void leaseFiles(LeaseFilesRequest request, StreamObserver<LeaseFilesReply> response) {
    if (request.getNamespace().equals(deaf)) {
      return;
    }
    LeaseFilesReply.Builder reply = LeaseFilesReply.newBuilder();
    request
        .getHandlesList()
        .forEach(handle -> reply.addFiles(FileLeaseInfo.newBuilder().setCurrent(together == 0)));
    holds.add(request);
    response.onNext(reply.build());
    response.onCompleted();
  }

  @Override
  public void openSession(OpenSessionRequest request, StreamObserver<OpenSessionReply> response) {
    response.onNext(
        OpenSessionReply.newBuilder()
            .setSession(opened.incrementAndGet())
            .setGroup(1)
            .setLeaseMillis(leaseMillis)
            .setServers(servers)
            .build());
    response.onCompleted();
  }

  @Override
  public void renewSession(
      RenewSessionRequest request, StreamObserver<RenewSessionReply> response) {
    if (request.getSession() <= expired) {
      response.onError(ErrorTrailer.exception(ErrorCode.SESSION_LOST, ""));
      return;
    }
    renewals.add(request);
    response.onNext(
        RenewSessionReply.newBuilder()
            .setLeaseMillis(leaseMillis)
            .setIdleMillis(restMillis)
            .build());
    response.onCompleted();
  }

  @Override
  public void endSession(EndSessionRequest request, StreamObserver<MutationReply> response) {
    ended.incrementAndGet();
    response.onNext(MutationReply.getDefaultInstance());
    response.onCompleted();
  }
}
