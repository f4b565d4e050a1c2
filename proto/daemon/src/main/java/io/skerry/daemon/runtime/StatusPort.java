package io.skerry.daemon.runtime;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import tools.jackson.databind.json.JsonMapper;

/// Unauthenticated HTTP server for monitoring, intended for a loopback address. `GET /health`
/// returns JSON, `/metrics` returns the Prometheus text format, and `/livez` and `/readyz` are
/// probes. Thread-safe.
public final class StatusPort implements AutoCloseable {
  private static final String TEXT = "text/plain; charset=utf-8";
  private static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";
  private static final int MAX_CONNECTIONS = 32;
  private static final String REQUEST_TIMEOUT_SECONDS = "5";
  private static final String RESPONSE_TIMEOUT_SECONDS = "30";

  static {
    // The JDK reads these properties once per process and has no limits by default.
    Properties properties = System.getProperties();
    properties.putIfAbsent("jdk.httpserver.maxConnections", Integer.toString(MAX_CONNECTIONS));
    properties.putIfAbsent("sun.net.httpserver.maxReqTime", REQUEST_TIMEOUT_SECONDS);
    properties.putIfAbsent("sun.net.httpserver.maxRspTime", RESPONSE_TIMEOUT_SECONDS);
  }

  private final HttpServer http;

  /// Grows on demand, because each slow client occupies a thread.
  private final ExecutorService threads =
      Executors.newCachedThreadPool(new DefaultThreadFactory("status", true));

  private volatile Optional<Pages> pages = Optional.empty();

  /// The state of a running server. The suppliers may be called concurrently.
  ///
  /// @param health supplies the JSON fields; the HTTP status is 503 if `status` is `failed`,
  ///   otherwise 200
  /// @param unreadyReason supplies the reason why the server cannot serve requests, if any
  /// @param metrics supplies the Prometheus text
  public record Pages(
      Supplier<Map<String, Object>> health,
      Supplier<Optional<String>> unreadyReason,
      Supplier<String> metrics) {}

  private interface PageHandler {
    void handle(HttpExchange exchange, Pages current) throws IOException;
  }

  /// Binds the address. Until [#publish] is called, `/livez` succeeds and the other paths return
  /// 503, so that a long recovery does not look like a dead process.
  ///
  /// @throws StartRefusedException if the address cannot be bound
  public StatusPort(HostPort listen) throws StartRefusedException {
    http = bind(listen, "statusListen");
    JsonMapper json = new JsonMapper();
    route("/livez", exchange -> respond(exchange, 200, TEXT, "ok\n"));
    routePage(
        "/readyz",
        (exchange, current) -> {
          Optional<String> reason = current.unreadyReason().get();
          respond(exchange, reason.isEmpty() ? 200 : 503, TEXT, reason.orElse("ok") + "\n");
        });
    routePage(
        "/health",
        (exchange, current) -> {
          Map<String, Object> fields = current.health().get();
          int code = "failed".equals(fields.get("status")) ? 503 : 200;
          respond(exchange, code, "application/json", json.writeValueAsString(fields) + "\n");
        });
    routePage(
        "/metrics",
        (exchange, current) -> respond(exchange, 200, METRICS, current.metrics().get()));
    start();
  }

  /// Serves only `/metrics`, which does not need Jackson on the class path.
  ///
  /// @param setting the name under which the user configures the address
  /// @throws StartRefusedException if the address cannot be bound
  public StatusPort(HostPort listen, String setting, Supplier<String> metrics)
      throws StartRefusedException {
    http = bind(listen, setting);
    route("/metrics", exchange -> respond(exchange, 200, METRICS, metrics.get()));
    start();
  }

  /// Serves the pages until the result is closed.
  public AutoCloseable publish(Pages running) {
    pages = Optional.of(running);
    return () -> pages = Optional.empty();
  }

  private static HttpServer bind(HostPort listen, String setting) throws StartRefusedException {
    try {
      return HttpServer.create(listen.socketAddress(), MAX_CONNECTIONS);
    } catch (IOException e) {
      throw StartRefusedException.portUnavailable(
          listen, "cannot listen on " + listen + " (" + setting + "): " + e.getMessage(), e);
    }
  }

  private void start() {
    http.setExecutor(threads);
    http.start();
  }

  private void routePage(String path, PageHandler handler) {
    route(
        path,
        exchange -> {
          Optional<Pages> current = pages;
          if (current.isPresent()) {
            handler.handle(exchange, current.get());
          } else {
            respond(exchange, 503, TEXT, "the server is starting or stopping\n");
          }
        });
  }

  private void route(String path, HttpHandler handler) {
    http.createContext(
        path,
        exchange -> {
          try (exchange) {
            if (exchange.getRequestMethod().equals("GET")) {
              handler.handle(exchange);
            } else {
              respond(exchange, 405, TEXT, "only GET is supported\n");
            }
          }
        });
  }

  private static void respond(HttpExchange exchange, int code, String type, String text)
      throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", type);
    // idle connections would use up the limit
    exchange.getResponseHeaders().set("Connection", "close");
    exchange.sendResponseHeaders(code, body.length);
    exchange.getResponseBody().write(body);
  }

  public int port() {
    return http.getAddress().getPort();
  }

  @Override
  public void close() {
    http.stop(0);
    threads.shutdownNow();
  }
}
