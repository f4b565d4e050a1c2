package io.skerry.console.http;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The table of API endpoints, filled before the server starts. Paths match exactly. Every endpoint
/// runs on a virtual thread. Each table has its own limit of concurrent calls.
public final class Routes {
  private static final int MAX_CALLS = 64;
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

  private final Map<String, Endpoint<?>> endpoints = new TreeMap<>();
  private final CallLimiter limiter = new CallLimiter(MAX_CALLS, QUERY_TIMEOUT);

  /// Handles a request and returns a value to send as JSON.
  public interface Endpoint<T> {
    T handle(Call call) throws IOException;
  }

  /// Handles a request that has no result.
  public interface Action {
    void run(Call call) throws IOException;
  }

  /// Adds a query, which must change nothing. It is interrupted if it takes too long.
  public void get(String path, Endpoint<?> endpoint) {
    add("GET " + path, endpoint);
  }

  /// Adds a change or a long-running query.
  public void post(String path, Endpoint<?> endpoint) {
    add("POST " + path, endpoint);
  }

  /// Adds a POST endpoint without a result.
  public void action(String path, Action action) {
    post(
        path,
        call -> {
          action.run(call);
          return Map.of();
        });
  }

  /// Adds a POST endpoint that responds with the single-use `url` of a download.
  public void download(String path, Endpoint<Download> endpoint) {
    post(path, endpoint);
  }

  /// Returns the method and path of each endpoint, such as `GET /api/session`.
  public List<String> list() {
    return List.copyOf(endpoints.keySet());
  }

  CallLimiter limiter() {
    return limiter;
  }

  Optional<Endpoint<?>> find(String route) {
    return Optional.ofNullable(endpoints.get(route));
  }

  private void add(String route, Endpoint<?> endpoint) {
    if (endpoints.putIfAbsent(route, endpoint) != null) {
      throw new IllegalStateException("duplicate route " + route);
    }
  }
}
