package io.skerry.metadata.rpc.node;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.skerry.daemon.heartbeat.HeartbeatSource;
import io.skerry.daemon.heartbeat.NodeProfile;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.metadata.membership.PeerHeartbeatSender;
import io.skerry.metadata.membership.PeerHeartbeatSender.Response.Accepted;
import io.skerry.metadata.membership.PeerHeartbeatSender.Response.KeyChallenge;
import io.skerry.metadata.membership.PeerHeartbeatSender.Response.NotLeader;
import io.skerry.metadata.membership.PeerHeartbeatSender.Response.Rejected;
import io.skerry.metadata.membership.PeerHeartbeatSender.Response.Removed;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.rpc.StorageMembershipServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/// Sends a metadata server's heartbeats to the root group's leader over the Raft connections.
public final class LeaderHeartbeat implements PeerHeartbeatSender.Transport {
  private static final long TIMEOUT_MILLIS = 2_000;

  private final LocalServer self;
  private final Function<String, Channel> channels;
  private final HeartbeatSource source;

  /// The identity and addresses of this server.
  ///
  /// @param learner whether it asks to join as a non-voting member
  public record LocalServer(
      String cluster,
      String node,
      String site,
      String rack,
      String address,
      String joinAddress,
      boolean learner,
      boolean tieBreaker) {}

  /// @param channels returns the channel for an address
  public LeaderHeartbeat(
      LocalServer self,
      Function<String, Channel> channels,
      CertificateRenewal certificate,
      InstantSource clock) {
    this.self = self;
    this.channels = channels;
    var profile =
        new NodeProfile(
            self.cluster(), Role.METADATA, self.node(), self.site(), self.rack(), self.address());
    this.source = new HeartbeatSource(profile, certificate, clock);
  }

  @Override
  public PeerHeartbeatSender.Response report(
      String leaderAddress, PeerHeartbeatSender.Report report) {
    try {
      HeartbeatReply reply =
          StorageMembershipServiceGrpc.newBlockingStub(channels.apply(leaderAddress))
              .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
              .heartbeat(request(report));
      Optional<String> incompatible =
          FormatLevel.incompatibility(reply.getFormatLevel(), FormatLevel.supported());
      if (incompatible.isPresent()) {
        return new Rejected(incompatible.get());
      }
      source.renewCertificate(reply);
      return reply.getRemoved() ? new Removed() : fromProto(reply);
    } catch (StatusRuntimeException e) {
      Optional<ErrorDetail> detail = ErrorTrailer.detail(e);
      ErrorCode code =
          detail.map(it -> ErrorCode.ofNumber(it.getCode())).orElse(ErrorCode.UNAVAILABLE);
      if (code == ErrorCode.NOT_LEADER) {
        return new NotLeader(detail.map(ErrorDetail::getLeaderAddress).orElse(""));
      }
      if (e.getCause() instanceof SSLException) {
        throw new IllegalStateException(leaderAddress + ": " + ErrorTrailer.reason(e), e);
      }
      if (code.retryable() || code == ErrorCode.UNAVAILABLE || code == ErrorCode.INTERNAL) {
        throw e;
      }
      return new Rejected(detail.map(ErrorDetail::getMessage).orElse(code.text()));
    }
  }

  private static PeerHeartbeatSender.Response fromProto(HeartbeatReply reply) {
    return reply.getKeyCheck().isEmpty()
        ? new Accepted(reply.getTimeMillis(), Set.copyOf(reply.getIneligibleLeadersList()))
        : new KeyChallenge(reply.getKeyCheck().toByteArray());
  }

  private HeartbeatRequest request(PeerHeartbeatSender.Report report) {
    return source
        .newRequest()
        .setJoinAddress(self.joinAddress())
        .setLearner(self.learner())
        .setTieBreaker(self.tieBreaker())
        .setStopping(report.stopping())
        .setMasterKeyVerified(report.keyVerified())
        .setStarting(!report.member())
        .setCapacityBytes(report.disk().capacityBytes())
        .setFreeBytes(report.disk().freeBytes())
        .addAllMasterKeys(report.keys().keyNames())
        .setMasterKeyVersion(report.keys().version())
        .setMacVersion(report.keys().macVersion())
        .setMasterKeyError(report.keys().problem())
        .setTelemetry(report.telemetry())
        .addAllStores(report.stores())
        .setCorruption(report.corruption())
        .addAllReachablePeers(report.reachability().reachable())
        .addAllUnreachablePeers(report.reachability().unreachable())
        .build();
  }
}
