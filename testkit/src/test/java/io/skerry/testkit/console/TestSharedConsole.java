package io.skerry.testkit.console;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.console.SharedConsole;
import io.skerry.provision.join.GatewayIdentity;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.web.GatewayListener;
import io.skerry.web.ListenAddress;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A shared console on loopback. The cluster advertises only the newest console's URL, so a test
/// that depends on that must hold the `@ResourceLock` [#LOCK], as must every test that starts one.
public final class TestSharedConsole implements AutoCloseable {
  public static final String LOCK = "shared-console";

  private final List<TestConsole> callers = new ArrayList<>();
  private final LocalCluster cluster;
  private final SharedConsole console;

  public TestSharedConsole(LocalCluster cluster) throws IOException {
    this(cluster, GatewayListener.of(ListenAddress.loopback()));
  }

  TestSharedConsole(LocalCluster cluster, GatewayListener listener) throws IOException {
    this.cluster = cluster;
    console =
        new SharedConsole(
            GatewayIdentity.obtain(cluster.config("admin", "a"), cluster.identity("console")),
            listener);
    assertTrue(console.awaitReady(Duration.ofMinutes(1)));
  }

  /// Returns the URL, without a final slash.
  public URI url() {
    return console.url();
  }

  /// Invites a user, who is created if necessary, and returns the one-time link.
  public String invite(String user) throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      return Invitations.of(admin.cluster(), user).link().orElseThrow();
    }
  }

  /// Returns a caller with the session of a one-time link.
  public TestConsole signIn(String link) throws IOException {
    return with(with("").logIn(URI.create(link)).ok().get("token").asString());
  }

  /// Returns a caller that presents this bearer token, and that is closed with the console.
  public TestConsole with(String token) {
    TestConsole caller = new TestConsole(url().resolve("/"), token);
    callers.add(caller);
    return caller;
  }

  @Override
  public void close() {
    callers.forEach(TestConsole::close);
    console.close();
  }
}
