package io.skerry.console;

import io.skerry.client.ConsoleGateway;
import io.skerry.client.Skerry;
import io.skerry.client.admin.Outage;
import io.skerry.client.admin.QuorumReport;
import io.skerry.client.config.ClientConfig;
import io.skerry.console.http.ConsoleHandler;
import io.skerry.console.http.Routes;
import io.skerry.console.http.Sessions;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.web.GatewayListener;
import io.skerry.web.ListenAddress;
import io.skerry.web.WebServer;
import java.io.IOException;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// A personal web console. Every browser session acts with the identity of one client. Thread-safe.
public final class Console implements AutoCloseable {
  private static final String LOGIN = "/login?token=";
  private static final int MAX_CONNECTIONS = 512;

  private final ClientApi api;
  private final Sessions sessions;
  private final WebServer server;

  /// Starts a console without contacting the cluster.
  ///
  /// @param skerry the client for all calls; the caller closes it after the console
  /// @param config the configuration of that client
  /// @param diagnosis supplies the advice for an outage; see [Outage#of]
  /// @throws IOException if the address cannot be bound
  public Console(
      Skerry skerry,
      ClientConfig config,
      ListenAddress address,
      Function<QuorumReport, Optional<Outage>> diagnosis)
      throws IOException {
    PeerIdentity identity =
        PeerIdentity.of(config.tls().chain().getFirst())
            .orElseThrow(
                () -> new IllegalArgumentException("the certificate has no Skerry identity"));
    api = new ClientApi(new ConsoleGateway.Visitor(skerry, identity, Optional.empty()), diagnosis);
    sessions = new Sessions(api.routes(), InstantSource.system());
    Routes anonymous = new Routes();
    anonymous.get("/api/console", _ -> Map.of("shared", false));
    var settings = new WebServer.Settings("console", MAX_CONNECTIONS, _ -> {});
    server =
        new WebServer(
            address,
            settings,
            new ConsoleHandler(GatewayListener.of(address), anonymous, sessions));
  }

  /// Returns the root URL, which grants no access.
  public URI uri() {
    return server.uri();
  }

  /// Returns a secret URL that signs in one browser within [Sessions#LOGIN_LIFETIME].
  public URI newLoginUrl() {
    return URI.create(uri() + "#" + LOGIN + sessions.newLoginToken());
  }

  /// Returns whether a URL from [#newLoginUrl] is unused and has not expired.
  public boolean isUsable(URI loginUrl) {
    return sessions.canLogIn(loginUrl.getFragment().substring(LOGIN.length()));
  }

  /// Returns the method and path of each API endpoint.
  public List<String> endpoints() {
    return api.routes().list();
  }

  /// Ends all sessions and aborts transfers in progress.
  @Override
  public void close() {
    server.close();
    api.close();
  }
}
