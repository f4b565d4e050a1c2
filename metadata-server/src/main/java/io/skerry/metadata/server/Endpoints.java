package io.skerry.metadata.server;

import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.skerry.daemon.config.Machine;
import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.config.MetadataResources;
import io.skerry.daemon.runtime.Daemon;
import io.skerry.daemon.runtime.LimitReporter;
import io.skerry.daemon.runtime.RpcMetrics;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.group.PerGroup;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.raft.transport.RaftTransport;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcDemultiplexer;
import io.skerry.metadata.rpc.admission.AdmissionControl;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.audit.AuditLog;
import io.skerry.metadata.rpc.audit.RemoteAddressInterceptor;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.ImpersonationInterceptor;
import io.skerry.metadata.rpc.auth.PeerInterceptor;
import io.skerry.metadata.rpc.auth.RequesterInterceptor;
import io.skerry.metadata.rpc.auth.RevocationInterceptor;
import io.skerry.metadata.rpc.auth.TrustAnnouncer;
import io.skerry.metadata.rpc.identity.ActivityTracker;
import io.skerry.metadata.rpc.identity.EnrollmentCalls;
import io.skerry.metadata.rpc.identity.JoinHandlers;
import io.skerry.proto.types.Role;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.auth.Requester;
import io.skerry.transport.auth.TrustInterceptor;
import io.skerry.transport.limit.FairExecutor;
import io.skerry.transport.limit.ServerConnections;
import io.skerry.transport.security.MutualTls;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;

/// The two gRPC ports of a server: their interceptors, limits and threads.
final class Endpoints {
  private static final int MAX_JOIN_CALLS = 4_096;

  /// Larger than the largest valid request: 1,000 paths of maximum length.
  private static final long MAX_USER_REQUEST_BYTES = 5 << 20;

  private final PeerInterceptor peerInterceptor = new PeerInterceptor();
  private final RevocationInterceptor revocations = new RevocationInterceptor();
  private final RpcMetrics rpcMetrics;
  private final FairExecutor readers;
  private final ServerConnections connections;
  private final AdmissionControl admission;
  private final ActivityTracker activity;
  private final AtomicLong locationDigest = new AtomicLong();
  private final MetadataConfig config;
  private final Components components;
  private final ServerMetrics serverMetrics;
  private final AuditLog auditLog;
  private final MetadataResources.Sizes sizes;

  Endpoints(
      MetadataConfig config,
      InstantSource clock,
      ServerMetrics serverMetrics,
      AuditLog auditLog,
      Components components) {
    this.config = config;
    this.components = components;
    this.serverMetrics = serverMetrics;
    this.auditLog = auditLog;
    this.rpcMetrics = new RpcMetrics(serverMetrics);
    this.activity = new ActivityTracker(clock);
    LimitReporter reporter = new LimitReporter(serverMetrics);
    Machine machine = Machine.current();
    var limits = config.limits().resolve(machine.heapBytes() / 3, MAX_USER_REQUEST_BYTES);
    this.sizes = config.resources().resolve(machine);
    Daemon.logResources(Role.METADATA, machine, sizes, limits);
    this.readers = new FairExecutor(sizes.readThreads(), threads("reader-"));
    this.connections =
        new ServerConnections(limits, reporter, peer -> readers.of(Requester.userOf(peer)));
    this.admission = new AdmissionControl(sizes.requests(), sizes.streams(), reporter);
  }

  MetadataResources.Sizes sizes() {
    return sizes;
  }

  /// Returns the executor for calls that block.
  ExecutorService startThreads() {
    ExecutorService handlers = components.register(Executors.newVirtualThreadPerTaskExecutor());
    components.register(readers);
    return handlers;
  }

  RpcMetrics rpcMetrics() {
    return rpcMetrics;
  }

  AdmissionControl admission() {
    return admission;
  }

  ActivityTracker activity() {
    return activity;
  }

  AtomicLong locationDigest() {
    return locationDigest;
  }

  void admitPeers(Peers peers) {
    peerInterceptor.setPeers(peers);
  }

  void startJoinPort(Ports ports, HandlerDependencies shared, AdvertisedServers servers)
      throws StartRefusedException {
    var enrollment =
        new EnrollmentCalls(shared, servers, config.enrollmentSecrets(), config.site());
    JoinHandlers join = new JoinHandlers(shared, servers, enrollment);
    List<ServerInterceptor> joinInterceptors =
        List.of(
            rpcMetrics,
            new AdmissionControl(MAX_JOIN_CALLS, MAX_JOIN_CALLS, (_, _) -> {}),
            new RemoteAddressInterceptor(auditLog));
    components.registerServer(
        ports.startJoin(config.joinListen(), joinInterceptors, join.bindService()));
  }

  void sweepCertificates(RootGroupSnapshot rows, Peers peers, MutualTls tls) {
    revocations.sweep(rows);
    connections.sweep(certificate ->
        !certificate.isTrustedBy(tls) || RevocationInterceptor.isRevoked(rows, peers, certificate));
  }

  /// Opens the main port for Raft. The other services become available through the result.
  DeferredServices startMainPort(Ports ports, RaftTransport transport)
      throws StartRefusedException {
    DeferredServices services = new DeferredServices();
    List<ServerInterceptor> interceptors = interceptors(ports.tls());
    List<ServerServiceDefinition> directServices =
        List.of(
            transport.service(),
            new RpcDemultiplexer(services, interceptors, readers, rpcMetrics).service());
    List<ServerInterceptor> measured = new ArrayList<>(interceptors);
    measured.addFirst(rpcMetrics);
    measured.addLast(new AdminCertificateTracker(serverMetrics));
    components.registerServer(
        ports.startMain(
            config.listen(),
            connections,
            new Ports.MainServices(readers, measured, directServices, services)));
    return services;
  }

  GroupCalls calls(PerGroup<SessionLeases> leases) {
    return new GroupCalls(
        readers::of,
        components.register(new FairExecutor(sizes.scanThreads(), threads("walker-")))::of,
        leases);
  }

  private List<ServerInterceptor> interceptors(MutualTls tls) {
    AuthorizationInterceptor roles = new AuthorizationInterceptor(config.cluster());
    return List.of(
        new Audit(config.audit(), auditLog),
        roles,
        new TrustInterceptor(tls),
        new TrustAnnouncer(tls, locationDigest),
        admission,
        revocations,
        peerInterceptor,
        new ImpersonationInterceptor(),
        new RequesterInterceptor(),
        new RemoteAddressInterceptor(auditLog),
        activity);
  }

  private static ThreadFactory threads(String prefix) {
    return Thread.ofPlatform().name(prefix, 0).daemon().factory();
  }
}
