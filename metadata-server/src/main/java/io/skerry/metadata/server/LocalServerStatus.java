package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.metadata.leader.MetadataScrubber;
import io.skerry.metadata.membership.PeerHeartbeatSender;
import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.rpc.node.LeaderHeartbeat;
import io.skerry.metadata.security.AvailableMasterKeys;
import io.skerry.metadata.security.KeyRing;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Supplies this server's identity and status to the peer heartbeat sender.
///
/// @param fatal called with the cause when the process must exit
record LocalServerStatus(
    MetadataConfig config,
    KeyRing ring,
    Peers peers,
    RemovalMarker retirement,
    CertificateRenewal certificate,
    MetadataScrubber scrub,
    Consumer<Throwable> fatal)
    implements PeerHeartbeatSender.Self {
  /// Returns the fields included in every heartbeat.
  LeaderHeartbeat.Self told() {
    return new LeaderHeartbeat.Self(
        config.cluster(),
        config.node(),
        config.site(),
        config.rack(),
        address(),
        config.joinAdvertise().toString(),
        config.learner());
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
  public boolean certificateDue() {
    return certificate.due();
  }

  @Override
  public Duration certificateLeft() {
    return certificate.left();
  }

  @Override
  public AvailableMasterKeys keys() {
    return ring.held();
  }

  @Override
  public String damage() {
    return scrub.damage();
  }

  @Override
  public boolean unwraps(byte[] wrapped) {
    return ring.unwraps(wrapped);
  }

  @Override
  public void removed() {
    fatal.accept(retirement.note());
  }

  @Override
  public void refused(String reason) {
    fatal.accept(
        new StartRefusedException("the cluster rejected " + config.node() + ": " + reason));
  }

  @Override
  public List<String> candidates() {
    return peers.candidates();
  }
}
