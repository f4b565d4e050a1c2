package io.skerry.daemon.heartbeat;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.StorageMembershipServiceGrpc;
import io.skerry.proto.rpc.StorageMembershipServiceGrpc.StorageMembershipServiceBlockingStub;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Sends membership requests to the leader of one metadata group. Follows leader hints and
/// otherwise tries the known servers in turn, with a two-second deadline each. Not thread-safe.
public final class LeaderClient {
  private static final long DEADLINE_MILLIS = 2_000;
  private static final int EXTRA_ATTEMPTS = 2;

  private final Function<String, Channel> channels;
  private final PersistedServerList servers;
  private String address;
  private int next;

  /// @param channels returns the channel to a metadata server's `host:port`; the caller closes it
  public LeaderClient(Function<String, Channel> channels, PersistedServerList servers) {
    this.channels = channels;
    this.servers = servers;
    this.address = servers.all().getFirst();
  }

  /// Runs `call` once per attempt and returns the first successful response.
  ///
  /// @throws StatusRuntimeException if the leader rejects the request or the last attempt fails
  public <T> T call(Function<StorageMembershipServiceBlockingStub, T> call) {
    int attempts = servers.all().size() + EXTRA_ATTEMPTS;
    while (true) {
      try {
        return call.apply(stub());
      } catch (RejectedExecutionException e) {
        // The event loop of the channel was shut down during the call.
        throw Status.UNAVAILABLE
            .withDescription("this node is stopping")
            .withCause(e)
            .asRuntimeException();
      } catch (StatusRuntimeException e) {
        Optional<ErrorDetail> detail = ErrorTrailer.detail(e);
        attempts--;
        if (attempts == 0 || !retryable(detail)) {
          throw e;
        }
        detail.ifPresent(it -> servers.update(it.getServers()));
        switchServer(detail.map(ErrorDetail::getLeaderAddress).orElse(""));
      }
    }
  }

  private StorageMembershipServiceBlockingStub stub() {
    return StorageMembershipServiceGrpc.newBlockingStub(channels.apply(address))
        .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static boolean retryable(Optional<ErrorDetail> detail) {
    if (detail.isEmpty()) {
      return true;
    }
    return switch (ErrorCode.ofNumber(detail.get().getCode())) {
      case NOT_LEADER, RETRY, UNAVAILABLE, BUSY -> true;
      default -> false;
    };
  }

  private void switchServer(String hint) {
    if (!hint.isEmpty() && !hint.equals(address)) {
      address = hint;
      return;
    }
    List<String> all = servers.all();
    next = (next + 1) % all.size();
    if (all.get(next).equals(address)) {
      next = (next + 1) % all.size();
    }
    address = all.get(next);
  }

  /// The server that was tried last.
  String address() {
    return address;
  }
}
