package io.skerry.console.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.skerry.json.Json;
import io.skerry.web.GatewayListener;
import io.skerry.web.ListenAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// Checks the host, origin and session of each request, and dispatches it (ADR 0040).
public final class ConsoleHandler extends Handler.Abstract {
  private static final String DOWNLOADS = "/download/";
  private static final String BEARER = "Bearer ";
  private static final int MAX_TICKETS = 16_384;
  private static final int MAX_TICKETS_PER_CLIENT = 100;
  private static final int BYTES_PER_TICKET = 256;
  private static final int MAX_TICKET_WEIGHT = 128;
  private static final Duration TICKET_LIFETIME = Duration.ofMinutes(1);

  record Token(String token) {}

  /// @param routes those whose client the download uses
  /// @param weight grows with the request, whose parameters the download retains
  private record Ticket(String session, Routes routes, Download download, int weight) {}

  private final Cache<String, Ticket> tickets =
      Caffeine.newBuilder()
          .maximumWeight(MAX_TICKETS)
          .weigher((String _, Ticket ticket) -> ticket.weight())
          .expireAfterWrite(TICKET_LIFETIME)
          .build();
  private final GatewayListener listener;
  private final Routes anonymous;
  private final Authenticator sessions;
  private final Assets assets;
  private final HttpFields securityHeaders;

  /// @param anonymous the endpoints that need no session
  public ConsoleHandler(GatewayListener listener, Routes anonymous, Authenticator sessions)
      throws IOException {
    this.listener = listener;
    this.anonymous = anonymous;
    this.sessions = sessions;
    assets = new Assets();
    securityHeaders =
        HttpFields.build()
            .put("Content-Security-Policy", assets.contentSecurityPolicy())
            .put("X-Content-Type-Options", "nosniff")
            .put("X-Frame-Options", "DENY")
            .put("Referrer-Policy", "no-referrer")
            .put("Cross-Origin-Opener-Policy", "same-origin")
            .put("Cross-Origin-Resource-Policy", "same-origin")
            .put("Cache-Control", "no-store")
            .asImmutable();
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws IOException {
    try {
      response.getHeaders().add(securityHeaders);
      checkHostAndOrigin(request);
      dispatch(request, response);
    } catch (Exception e) {
      if (response.isCommitted()) {
        callback.failed(e);
        return true;
      }
      ApiException failure = ApiException.of(e);
      response.reset();
      response.getHeaders().add(securityHeaders);
      response.setStatus(failure.status());
      sendJson(response, failure.body());
    }
    callback.succeeded();
    return true;
  }

  private void checkHostAndOrigin(Request request) {
    String host = request.getHeaders().get(HttpHeader.HOST);
    ListenAddress address = listener.address();
    String name = Request.getServerName(request);
    if (host == null
        || !(address.allowsHost(name)
            || listener
                .publicUrl()
                .filter(it -> it.getHost().equalsIgnoreCase(name))
                .isPresent())) {
      throw new ApiException(
          HttpStatus.MISDIRECTED_REQUEST_421,
          "WRONG_HOST",
          "The console is not served under this host name");
    }
    String origin = request.getHeaders().get(HttpHeader.ORIGIN);
    if (origin != null
        && !origin.equalsIgnoreCase(address.scheme() + "://" + host)
        && !isPublicOrigin(origin)) {
      throw new ApiException(
          HttpStatus.FORBIDDEN_403, "WRONG_ORIGIN", "Cross-origin requests are not allowed");
    }
  }

  /// Behind a proxy, the scheme or port can differ from the listener's.
  private boolean isPublicOrigin(String origin) {
    return listener
        .publicUrl()
        .filter(it -> it.toString().replaceAll("(:443)?/?$", "").equalsIgnoreCase(origin))
        .isPresent();
  }

  private void dispatch(Request request, Response response) throws Exception {
    String path = request.getHttpURI().getPath();
    if (path.startsWith("/api/") || !request.getMethod().equals("GET")) {
      sendJson(response, callApi(request.getMethod() + " " + path, request));
    } else if (path.startsWith(DOWNLOADS)) {
      download(path.substring(DOWNLOADS.length()), response);
    } else {
      Assets.Asset asset = assets.find(path).orElseThrow(() -> notFound("No such page"));
      send(response, asset.type(), asset.content());
    }
  }

  private void download(String token, Response response) throws Exception {
    ApiException expired = notFound("This download link has expired or was already used");
    Ticket ticket = Optional.ofNullable(tickets.asMap().remove(token)).orElseThrow(() -> expired);
    try (Authenticator.Access access = sessions.open(ticket.session())) {
      if (!access.routes().equals(ticket.routes())) {
        throw expired;
      }
      ticket
          .routes()
          .limiter()
          .run(() -> {
            ticket.download().send(response);
            return ticket;
          });
    } catch (IOException | ApiException e) {
      ApiException failure = ApiException.of(e);
      if (failure.status() == HttpStatus.UNAUTHORIZED_401 || failure.isUnauthenticated()) {
        throw expired;
      }
      throw e;
    }
  }

  private Object callApi(String route, Request request) throws Exception {
    Call call = new Call(request);
    String token = bearerToken(request);
    if (anonymous.find(route).isPresent()) {
      return run(anonymous, route, call);
    }
    if (route.equals("POST /api/login")) {
      // The token is a header, so that no body is read before authentication.
      return new Token(sessions.logIn(token, call.browser()));
    }
    if (route.equals("POST /api/logout")) {
      sessions.logOut(token); // also while the account is suspended
      return Map.of();
    }
    try (Authenticator.Access access = sessions.open(token)) {
      try {
        Object result = run(access.routes(), route, call);
        return result instanceof Download download
            ? newTicket(new Ticket(token, access.routes(), download, ticketWeight(request)))
            : result;
      } catch (IOException | RuntimeException e) {
        if (ApiException.of(e).isUnauthenticated()) {
          access.refused();
          sessions.open(token).close(); // fails if the session has ended
        }
        throw e;
      }
    }
  }

  private static Object run(Routes routes, String route, Call call) throws Exception {
    Routes.Endpoint<?> endpoint =
        routes.find(route).orElseThrow(() -> notFound("No such endpoint"));
    return route.startsWith("GET ")
        ? routes.limiter().query(() -> endpoint.handle(call))
        : routes.limiter().run(() -> endpoint.handle(call));
  }

  private static int ticketWeight(Request request) {
    long bytes =
        request.getHttpURI().getPathQuery().length() + Request.getContentBytesRead(request);
    return (int) Math.min(1 + bytes / BYTES_PER_TICKET, MAX_TICKET_WEIGHT);
  }

  private Map<String, String> newTicket(Ticket ticket) {
    String token = TokenStore.newToken();
    // Otherwise one caller, such as the visitor of a link, could displace everybody's tickets.
    if (tickets.asMap().values().stream()
            .filter(it -> it.routes().equals(ticket.routes()))
            .mapToInt(Ticket::weight)
            .sum()
        >= MAX_TICKETS_PER_CLIENT) {
      throw new ApiException(
          HttpStatus.TOO_MANY_REQUESTS_429, "BUSY", "Too many downloads are waiting; try again");
    }
    tickets.put(token, ticket);
    return Map.of("url", DOWNLOADS + token);
  }

  private static String bearerToken(Request request) {
    String header = request.getHeaders().get(HttpHeader.AUTHORIZATION);
    return header != null && header.startsWith(BEARER) ? header.substring(BEARER.length()) : "";
  }

  private static void sendJson(Response response, Object value) throws IOException {
    send(
        response,
        "application/json",
        ByteBuffer.wrap(Json.text(value).getBytes(StandardCharsets.UTF_8)));
  }

  private static void send(Response response, String type, ByteBuffer content) throws IOException {
    // Otherwise the browser could reuse a connection that is closed because of an unread body.
    if (!response.getRequest().consumeAvailable()) {
      response.getHeaders().put(HttpHeader.CONNECTION, "close");
    }
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, type);
    Content.Sink.write(response, true, content);
  }

  private static ApiException notFound(String message) {
    return new ApiException(HttpStatus.NOT_FOUND_404, "NOT_FOUND", message);
  }
}
