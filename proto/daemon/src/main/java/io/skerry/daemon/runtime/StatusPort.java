package io.skerry.daemon.runtime;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/// Unauthenticated HTTP server for monitoring, intended for a loopback address. `GET /health`
/// returns JSON and `GET /metrics` returns the Prometheus text format.
public final class StatusPort implements AutoCloseable {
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

  /// Binds the address and starts serving. The suppliers may be called concurrently.
  ///
  /// @param health supplies the JSON fields; the HTTP status is 503 if `status` is `failed`,
  ///   otherwise 200
  /// @param metrics supplies the Prometheus text
  /// @throws StartRefusedException if the address cannot be bound
  public StatusPort(HostPort listen, Supplier<Map<String, Object>> health, Supplier<String> metrics)
      throws StartRefusedException {
    http = bind(listen, "statusListen");
    JsonMapper json = new JsonMapper();
    route(
        "/health",
        exchange -> {
          Map<String, Object> fields = health.get();
          int code = "failed".equals(fields.get("status")) ? 503 : 200;
          respond(exchange, code, "application/json", json.writeValueAsString(fields) + "\n");
        });
    start(metrics);
  }

  /// Serves only `/metrics`, which does not need Jackson on the class path.
  ///
  /// @param setting the name under which the user configures the address
  /// @throws StartRefusedException if the address cannot be bound
  public StatusPort(HostPort listen, String setting, Supplier<String> metrics)
      throws StartRefusedException {
    http = bind(listen, setting);
    start(metrics);
  }

  private static HttpServer bind(HostPort listen, String setting) throws StartRefusedException {
    try {
      return HttpServer.create(listen.socketAddress(), MAX_CONNECTIONS);
    } catch (IOException e) {
      throw new StartRefusedException(
          "cannot listen on " + listen + " (" + setting + "): " + e.getMessage(), e);
    }
  }

  private void start(Supplier<String> metrics) {
    route(
        "/metrics",
        exchange ->
            respond(exchange, 200, "text/plain; version=0.0.4; charset=utf-8", metrics.get()));
    http.setExecutor(threads);
    http.start();
  }

  private void route(String path, HttpHandler handler) {
    http.createContext(
        path,
        exchange -> {
          try (exchange) {
            if (exchange.getRequestMethod().equals("GET")) {
              handler.handle(exchange);
            } else {
              respond(exchange, 405, "text/plain", "only GET is supported\n");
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
