package io.skerry.s3.api;

import io.skerry.s3.wire.Exchange;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import io.skerry.web.ConcurrencyLimit;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Applies a bucket's CORS rules. This precedes authentication, so that scripts can read errors.
/// Thread-safe.
final class CrossOriginAccess {
  /// Protects the metadata servers from anonymous requests.
  private static final int MAX_CONCURRENT_LOOKUPS = 16;

  private final Buckets buckets;
  private final ConcurrencyLimit lookups =
      new ConcurrencyLimit(MAX_CONCURRENT_LOOKUPS, S3Exception::busy);

  CrossOriginAccess(Buckets buckets) {
    this.buckets = buckets;
  }

  void preflight(S3Request request, Exchange exchange) throws IOException {
    String method = request.header("access-control-request-method");
    if (request.header("origin").isEmpty() || method.isEmpty()) {
      throw S3Error.INVALID_REQUEST.because(
          "A preflight request needs the headers Origin and Access-Control-Request-Method.");
    }
    List<String> headers =
        Arrays.stream(request.header("access-control-request-headers").split(",", -1))
            .map(String::trim)
            .filter(it -> !it.isEmpty())
            .toList();
    if (!allow(request, exchange, method, headers)) {
      throw S3Error.ACCESS_FORBIDDEN.because("No CORS rule of the bucket allows this request.");
    }
    exchange.header("Access-Control-Allow-Headers", String.join(", ", headers)).send(200);
  }

  void addHeaders(S3Request request, Exchange exchange) throws IOException {
    if (!request.header("origin").isEmpty()) {
      allow(request, exchange, request.method(), List.of());
    }
  }

  private boolean allow(S3Request request, Exchange exchange, String method, List<String> headers)
      throws IOException {
    String origin = request.header("origin");
    Optional<CorsRules.Rule> found =
        lookups.run(
            () -> CorsRules.ofStored(buckets.cors(request.bucket())).find(origin, method, headers));
    exchange.header(
        "Vary", "Origin, Access-Control-Request-Headers, Access-Control-Request-Method");
    found.ifPresent(rule -> {
      boolean anyOrigin = rule.origins().contains("*");
      exchange
          .header("Access-Control-Allow-Origin", anyOrigin ? "*" : origin)
          .header("Access-Control-Allow-Credentials", anyOrigin ? "" : "true")
          .header("Access-Control-Allow-Methods", String.join(", ", rule.methods()))
          .header("Access-Control-Expose-Headers", String.join(", ", rule.exposed()))
          .header("Access-Control-Max-Age", rule.maxAge());
    });
    return found.isPresent();
  }
}
