package io.skerry.client.admin;

import io.skerry.proto.types.Labeled;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorConfig.FreezeReason;
import io.skerry.proto.types.MirrorConfig.Peer;
import io.skerry.proto.types.MirrorConfig.Request;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorConfig.Settings;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.MirrorReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// One side of a mirror link. The `with` methods prepare a change for [Mirrors#update]. Immutable.
///
/// @param id the same on both sides
/// @param revision increases with every [Mirrors#update]
/// @param promoted whether a failover made this side the PRIMARY and it has not been a REPLICA
///   since
/// @param held whether the client that read this record holds the fence
/// @param recoveryPoint the newest snapshot known to be equal on both sides
public record MirrorLink(
    String namespace,
    String id,
    String name,
    long revision,
    MirrorConfig config,
    boolean promoted,
    boolean held,
    Optional<MirrorRecoveryPoint> recoveryPoint,
    Status status) {
  /// A summary of a link's condition. The first constant that applies is used.
  public enum State implements Labeled {
    PAUSED,
    /// The service has never reported.
    NOT_STARTED,
    /// A report is overdue.
    SILENT,
    /// The last round failed.
    FAILING,
    /// Some paths differ although they should not.
    DIVERGENT,
    BEHIND,
    IN_SYNC;

    @Override
    public String toString() {
      return label();
    }
  }

  /// The last report, as evaluated by the cluster.
  ///
  /// @param report its lag includes the age of the report once that exceeds 15 seconds. Before the
  ///   first report, the lag is the age of the link.
  /// @param sinceReport empty if the service has never reported
  /// @param silent whether a report is overdue
  /// @param service the host and directory of the service that took the fence last; empty if none
  /// @param partnerNamespaces how many namespaces the other cluster last had
  /// @param paired when the link was created, by the clock of the other cluster
  /// @param notices only in lists: the last hundred ways in which the accounts and policy that this
  ///   side imported differ from their source
  /// @param omissions only in lists: the shares and credentials that the source could not send
  public record Status(
      MirrorReport report,
      Optional<Duration> sinceReport,
      boolean silent,
      String service,
      int partnerNamespaces,
      Instant paired,
      List<String> notices,
      List<String> omissions) {
    public Status {
      notices = List.copyOf(notices);
      omissions = List.copyOf(omissions);
    }
  }

  /// Summarizes the settings and the last report.
  public State state() {
    MirrorReport report = status.report();
    if (settings().paused()) {
      return State.PAUSED;
    }
    if (status.sinceReport().isEmpty()) {
      return State.NOT_STARTED;
    }
    if (status.silent()) {
      return State.SILENT;
    }
    if (!report.error().isEmpty()) {
      return State.FAILING;
    }
    if (report.divergent() > 0) {
      return State.DIVERGENT;
    }
    return report.lag().isZero() && report.backlogFiles() == 0 ? State.IN_SYNC : State.BEHIND;
  }

  /// See [MirrorConfig#role].
  public Role role() {
    return config.role();
  }

  /// See [MirrorConfig#freezeReason].
  public Optional<FreezeReason> freezeReason() {
    return config.freezeReason();
  }

  /// See [MirrorConfig#epoch].
  public long epoch() {
    return config.epoch();
  }

  /// See [MirrorConfig#peer].
  public Peer peer() {
    return config.peer();
  }

  /// See [MirrorConfig#principal].
  public String principal() {
    return config.principal();
  }

  /// See [MirrorConfig#settings].
  public Settings settings() {
    return config.settings();
  }

  /// See [MirrorConfig#request].
  public Optional<Request> request() {
    return config.request();
  }

  /// See [MirrorConfig#withRole].
  public MirrorLink withRole(Role changed, long changedEpoch) {
    return with(config.withRole(changed, changedEpoch));
  }

  /// See [MirrorConfig#withFrozen].
  public MirrorLink withFrozen(FreezeReason reason) {
    return with(config.withFrozen(reason));
  }

  /// See [MirrorConfig#withPeer].
  public MirrorLink withPeer(Peer changed) {
    return with(config.withPeer(changed));
  }

  /// See [MirrorConfig#withPrincipal].
  public MirrorLink withPrincipal(String changed) {
    return with(config.withPrincipal(changed));
  }

  /// See [MirrorConfig#withSettings].
  public MirrorLink withSettings(Settings changed) {
    return with(config.withSettings(changed));
  }

  /// See [MirrorConfig#withRequest].
  public MirrorLink withRequest(Request changed) {
    return with(config.withRequest(changed));
  }

  private MirrorLink with(MirrorConfig changed) {
    return new MirrorLink(
        namespace, id, name, revision, changed, promoted, held, recoveryPoint, status);
  }
}
