package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.leader.MetadataScrubber;
import io.skerry.metadata.membership.PeerHeartbeatSender;
import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.rpc.node.LeaderHeartbeat;
import io.skerry.metadata.security.AvailableMasterKeys;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.rpc.Telemetry;
import io.skerry.store.StoreRegistry;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Supplies this server's identity and status to the peer heartbeat sender.
///
/// @param fatal called with the cause when the process must exit
record LocalServerStatus(
    MetadataConfig config,
    KeyRing keyRing,
    Peers peers,
    RootGroupCache rootCache,
    RemovalMarker removalMarker,
    CertificateRenewal certificate,
    MetadataScrubber scrubber,
    Supplier<Telemetry> telemetry,
    StoreRegistry stores,
    Consumer<Throwable> fatal)
    implements PeerHeartbeatSender.LocalServer {
  /// Returns the fields included in every heartbeat.
  LeaderHeartbeat.LocalServer heartbeatIdentity() {
    return new LeaderHeartbeat.LocalServer(
        config.cluster(),
        config.node(),
        config.site(),
        config.rack(),
        address(),
        config.joinAdvertise().toString(),
        config.learner(),
        config.tieBreaker());
  }

  @Override
  public String name() {
    return config.node();
  }

  @Override
  public String address() {
    return config.advertise().toString();
  }

  @Override
  public boolean isRenewalDue() {
    return certificate.isDue()
        || rootCache.current().keys().trust().filter(it -> !it.id().equals(trustId())).isPresent();
  }

  @Override
  public String trustId() {
    return certificate.trustId();
  }

  @Override
  public Duration certificateTtl() {
    return certificate.remainingLifetime();
  }

  @Override
  public AvailableMasterKeys keys() {
    return keyRing.availableMasterKeys();
  }

  @Override
  public String corruption() {
    return scrubber.corruption();
  }

  @Override
  public boolean canUnwrap(byte[] wrapped) {
    return keyRing.canUnwrap(wrapped);
  }

  @Override
  public void onRemoved() {
    fatal.accept(removalMarker.recordRemoval());
  }

  @Override
  public void onRejected(RefusalCode code, String reason) {
    fatal.accept(
        new StartRefusedException(
            code,
            Subject.metadataServer(config.node()),
            "the cluster rejected " + config.node() + ": " + reason));
  }

  @Override
  public List<String> candidates() {
    return peers.candidates();
  }
}
