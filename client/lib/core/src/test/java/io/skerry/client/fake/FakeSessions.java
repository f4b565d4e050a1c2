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
import io.skerry.proto.wire.ErrorTrailer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// A fake session service that assigns sequential IDs, starting at 1, and records requests.
public final class FakeSessions extends SessionServiceImplBase {
  private final AtomicInteger opened = new AtomicInteger();
  private final List<RenewSessionRequest> renewals = new CopyOnWriteArrayList<>();
  private final AtomicInteger ended = new AtomicInteger();
  private final List<LeaseFilesRequest> fileLeases = new CopyOnWriteArrayList<>();
  private final List<ReleaseAllocationsRequest> releases = new CopyOnWriteArrayList<>();
  private volatile String unresponsiveNamespace = "";
  private final List<ServerCallStreamObserver<LeaseChunksReply>> pendingChunkLeases =
      new ArrayList<>();
  private final AtomicInteger barrierTrips = new AtomicInteger();
  private volatile int barrierSize;
  private final int leaseMillis;
  private volatile int idleMillis;
  private volatile int lastExpiredId;
  private volatile ServerList servers = ServerList.getDefaultInstance();

  public FakeSessions(int leaseMillis) {
    this.leaseMillis = leaseMillis;
  }

  /// Sets the server list returned when a session is opened.
  public void advertise(ServerList all) {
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

  /// Sets how long an idle session may go without renewal.
  public void setIdleMillis(int millis) {
    idleMillis = millis;
  }

  /// Expires all existing sessions.
  public void expire() {
    lastExpiredId = opened.get();
  }

  public int ended() {
    return ended.get();
  }

  /// Returns the open-file lease requests served so far.
  public List<LeaseFilesRequest> fileLeases() {
    return fileLeases;
  }

  /// Stops responding to open-file lease requests for the namespace.
  public void ignoreLeasesFor(String namespace) {
    unresponsiveNamespace = namespace;
  }

  /// Reports all open file versions as superseded. Chunk lease requests then wait at a barrier
  /// until `calls` of them are pending.
  public void replaceVersions(int calls) {
    barrierSize = calls;
  }

  /// Returns how often the barrier set by [#replaceVersions] has been reached.
  public int barrierTrips() {
    return barrierTrips.get();
  }

  @Override
  public synchronized void leaseChunks(
      LeaseChunksRequest request, StreamObserver<LeaseChunksReply> response) {
    if (barrierSize == 0) {
      super.leaseChunks(request, response);
      return;
    }
    pendingChunkLeases.removeIf(ServerCallStreamObserver::isCancelled);
    pendingChunkLeases.add((ServerCallStreamObserver<LeaseChunksReply>) response);
    if (pendingChunkLeases.size() == barrierSize) {
      for (StreamObserver<LeaseChunksReply> waiting : pendingChunkLeases) {
        waiting.onNext(LeaseChunksReply.getDefaultInstance());
        waiting.onCompleted();
      }
      pendingChunkLeases.clear();
      barrierTrips.incrementAndGet();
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
    if (request.getNamespace().equals(unresponsiveNamespace)) {
      return;
    }
    LeaseFilesReply.Builder reply = LeaseFilesReply.newBuilder();
    request
        .getHandlesList()
        .forEach(handle -> reply.addFiles(FileLeaseInfo.newBuilder().setCurrent(barrierSize == 0)));
    fileLeases.add(request);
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
    if (request.getSession() <= lastExpiredId) {
      response.onError(ErrorTrailer.exception(ErrorCode.SESSION_LOST, ""));
      return;
    }
    renewals.add(request);
    response.onNext(
        RenewSessionReply.newBuilder()
            .setLeaseMillis(leaseMillis)
            .setIdleMillis(idleMillis)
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
