package io.skerry.console.http;

import io.skerry.json.Json;
import io.skerry.web.ListenAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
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
  private static final int MAX_CALLS = 64;
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);
  private static final String DOWNLOADS = "/download/";
  private static final String BEARER = "Bearer ";

  record Token(String token) {}

  private final CallLimiter limiter = new CallLimiter(MAX_CALLS, QUERY_TIMEOUT);
  private final ListenAddress address;
  private final Routes routes;
  private final Sessions sessions;
  private final Assets assets;
  private final HttpFields securityHeaders;

  public ConsoleHandler(ListenAddress address, Routes routes, Sessions sessions)
      throws IOException {
    this.address = address;
    this.routes = routes;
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
    if (host == null || !address.allowsHost(Request.getServerName(request))) {
      throw new ApiException(
          HttpStatus.MISDIRECTED_REQUEST_421,
          "WRONG_HOST",
          "The console is not served under this host name");
    }
    String origin = request.getHeaders().get(HttpHeader.ORIGIN);
    if (origin != null && !origin.equalsIgnoreCase(address.scheme() + "://" + host)) {
      throw new ApiException(
          HttpStatus.FORBIDDEN_403, "WRONG_ORIGIN", "Cross-origin requests are not allowed");
    }
  }

  private void dispatch(Request request, Response response) throws Exception {
    String path = request.getHttpURI().getPath();
    if (path.startsWith("/api/") || !request.getMethod().equals("GET")) {
      sendJson(response, callApi(request.getMethod() + " " + path, request));
    } else if (path.startsWith(DOWNLOADS)) {
      Download download =
          sessions
              .redeem(path.substring(DOWNLOADS.length()))
              .orElseThrow(() -> notFound("This download link has expired or was already used"));
      limiter.run(
          () -> {
            download.send(response);
            return download;
          });
    } else {
      Assets.Asset asset = assets.find(path).orElseThrow(() -> notFound("No such page"));
      send(response, asset.type(), asset.content());
    }
  }

  private Object callApi(String route, Request request) throws Exception {
    Call call = new Call(request);
    if (route.equals("POST /api/login")) {
      // The token is a header, so that no body is read before authentication.
      return sessions
          .logIn(bearerToken(request))
          .map(Token::new)
          .orElseThrow(() -> noSession("This login link has expired or was already used"));
    }
    String session = bearerToken(request);
    if (!sessions.isValid(session)) {
      throw noSession("Your session has ended");
    }
    if (route.equals("POST /api/logout")) {
      sessions.logOut(session);
      return Map.of();
    }
    Routes.Endpoint<?> endpoint =
        routes.find(route).orElseThrow(() -> notFound("No such endpoint"));
    Object result =
        route.startsWith("GET ")
            ? limiter.query(() -> endpoint.handle(call))
            : limiter.run(() -> endpoint.handle(call));
    return result instanceof Download download
        ? Map.of("url", DOWNLOADS + sessions.newTicket(session, download))
        : result;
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

  private static ApiException noSession(String message) {
    return new ApiException(HttpStatus.UNAUTHORIZED_401, "NO_SESSION", message);
  }
}
