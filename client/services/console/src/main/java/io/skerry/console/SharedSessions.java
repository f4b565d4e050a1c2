package io.skerry.console;

import io.skerry.client.ConsoleGateway;
import io.skerry.client.Skerry;
import io.skerry.client.admin.Outage;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Authenticator;
import io.skerry.console.http.Browser;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.ErrorCode;
import io.skerry.web.ClientCache;
import io.skerry.web.ConcurrencyLimit;
import io.skerry.web.Work;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/// Keeps a client and its endpoints for each browser session in use. Caching does not delay
/// revocation, because the metadata servers check the session on every call. Thread-safe.
final class SharedSessions implements Authenticator, AutoCloseable {
  private static final int MAX_CLIENTS = 512;
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(30);

  /// Protects the root leader from a flood of invalid tokens.
  private static final int MAX_CONCURRENT_LOGINS = 16;

  private final ClientCache<Session> sessions =
      new ClientCache<>(MAX_CLIENTS, IDLE_TIMEOUT, Session::close);
  private final ConcurrencyLimit logins =
      new ConcurrencyLimit(
          MAX_CONCURRENT_LOGINS,
          () ->
              new SkerryException(ErrorCode.BUSY, "", "Too many people are signing in; try again"));
  private final ConsoleGateway gateway;
  private final DeviceRoutes devices;

  private record Session(ConsoleGateway.Visitor visitor, ClientApi api) {
    void close() {
      api.close();
      visitor.client().close();
      visitor.userClient().ifPresent(Skerry::close);
    }
  }

  private record Use(ClientCache<Session>.Entry entry) implements Access {
    @Override
    public Routes routes() {
      return entry.client().api().routes();
    }

    @Override
    public void refused() {
      entry.evict();
    }

    @Override
    public void close() {
      entry.close();
    }
  }

  SharedSessions(ConsoleGateway gateway, DeviceRoutes devices) {
    this.gateway = gateway;
    this.devices = devices;
  }

  @Override
  public String logIn(String loginToken, Browser browser) throws IOException {
    return authenticate(() -> gateway.signIn(loginToken, browser.description()));
  }

  @Override
  public Access open(String token) throws IOException {
    var cached = sessions.find(token);
    if (cached.isPresent()) {
      // With an expired certificate, the client would report an outage.
      if (cached.get().client().visitor().client().credentialsExpireAt().isAfter(Instant.now())) {
        return new Use(cached.get());
      }
      discard(cached.get());
    }
    Session created = session(authenticate(() -> gateway.connect(token)));
    var entry = sessions.get(token, () -> created);
    if (!entry.client().equals(created)) {
      created.close(); // another request was faster
    }
    return new Use(entry);
  }

  private Session session(ConsoleGateway.Visitor visitor) {
    ClientApi api = new ClientApi(visitor, report -> Outage.of(report, "skerry", /* dev= */ false));
    devices.register(api.routes(), visitor);
    return new Session(visitor, api);
  }

  private <T> T authenticate(Work<T> call) throws IOException {
    try {
      return logins.run(call);
    } catch (SkerryException e) {
      throw switch (e.errorCode()) {
        case NOT_FOUND -> throw ApiException.noSession("Your session has ended");
        case TOKEN_REFUSED -> throw ApiException.noSession(e.reason());
        default -> e;
      };
    }
  }

  @Override
  public void logOut(String token) throws IOException {
    authenticate(() -> {
      gateway.signOut(token);
      return token;
    });
    sessions.find(token).ifPresent(SharedSessions::discard);
  }

  private static void discard(ClientCache<Session>.Entry entry) {
    entry.evict();
    entry.close();
  }

  @Override
  public void close() {
    sessions.close();
  }
}
