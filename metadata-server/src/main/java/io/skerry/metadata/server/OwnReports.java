package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.metadata.leader.RowScrub;
import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.membership.ServerReports;
import io.skerry.metadata.rpc.node.LeaderLine;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeysHeld;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// This server as its reports need it.
///
/// @param fatal told why the process must end
record OwnReports(
    MetadataConfig config,
    KeyRing ring,
    Peers peers,
    Retirement retirement,
    CertificateRenewal certificate,
    RowScrub scrub,
    Consumer<Throwable> fatal)
    implements ServerReports.Self {
  /// What every report says.
  LeaderLine.Self told() {
    return new LeaderLine.Self(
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
  public KeysHeld keys() {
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
  public void refused(String why) {
    fatal.accept(
        new StartRefusedException("the cluster does not take " + config.node() + " in: " + why));
  }

  @Override
  public List<String> candidates() {
    return peers.candidates();
  }
}
