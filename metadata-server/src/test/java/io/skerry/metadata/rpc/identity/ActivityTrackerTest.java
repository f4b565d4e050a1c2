package io.skerry.metadata.rpc.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.grpc.MethodDescriptor;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.FeedServiceGrpc;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.PresentedCredential;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ActivityTrackerTest {
  private static final MethodDescriptor<?, ?> STAT = NamespaceServiceGrpc.getStatMethod();

  private Instant now = Instant.ofEpochMilli(1_000);
  private final ActivityTracker tracker = new ActivityTracker(() -> now);

  @Test
  void reportsTheLatestUseOncePerResolution() {
    call(STAT, "a");
    call(STAT, "a");
    assertEquals(List.of("a@1000"), report(true));

    now = now.plus(ActivityTracker.RESOLUTION).minusMillis(1);
    call(STAT, "a");
    call(STAT, "b");
    assertEquals(List.of("b@10999"), report(true));

    now = now.plusMillis(1);
    assertEquals(List.of("a@10999"), report(true));
    now = now.plus(ActivityTracker.RESOLUTION);
    assertEquals(List.of(), report(true));
  }

  @Test
  void repeatsFailedReportHoweverLate() {
    call(STAT, "a");
    assertEquals(List.of("a@1000"), report(false));
    now = now.plus(ActivityTracker.RESOLUTION.multipliedBy(2));
    assertEquals(List.of("a@1000"), report(true));
  }

  @Test
  void idleClientsAndServersCauseNoReport() {
    call(SessionServiceGrpc.getRenewSessionMethod(), "a");
    call(ClusterServiceGrpc.getListServersMethod(), "a");
    call(FeedServiceGrpc.getWatchMethod(), "a");
    tracker.observe(STAT, new PeerIdentity("c", Role.WORKER, "w1"), Optional.empty());
    tracker.report(request -> fail("reported " + request));
  }

  private void call(MethodDescriptor<?, ?> method, String device) {
    tracker.observe(
        method,
        new PeerIdentity("c", Role.USER, "alice"),
        Optional.of(new PresentedCredential(CredentialKind.DEVICE, device, TokenScope.FULL)));
  }

  private List<String> report(boolean stored) {
    List<String> sent = new ArrayList<>();
    tracker.report(request -> {
      request
          .getActivitiesList()
          .forEach(it -> sent.add(it.getCredentialId() + '@' + it.getAtMillis()));
      return stored;
    });
    return sent;
  }
}
