package io.skerry.s3;

import io.skerry.client.error.SkerryException;
import io.skerry.s3.api.Failures;
import io.skerry.s3.api.Operations;
import io.skerry.s3.wire.Exchange;
import io.skerry.s3.wire.Operation;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connects Jetty to the operations, and turns every failure into an S3 error.
final class S3Handler extends Handler.Abstract {
  private static final Logger LOG = LoggerFactory.getLogger(S3Handler.class);

  /// The metric label of a request that selects no operation.
  private static final String UNKNOWN = "Unknown";

  /// The metric label of a response that could not be sent completely.
  private static final String ABORTED = "Aborted";

  private final Operations operations;
  private final Optional<String> domain;
  private final RequestMetrics metrics;

  S3Handler(Operations operations, Optional<String> domain, RequestMetrics metrics) {
    this.operations = operations;
    this.domain = domain;
    this.metrics = metrics;
  }

  @Override
  protected void doStart() throws Exception {
    getServer().setErrorHandler(S3Handler::sendJettyError);
    super.doStart();
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    long start = System.nanoTime();
    Exchange exchange = new Exchange(request, response);
    String label = UNKNOWN;
    String error = "";
    try {
      try {
        S3Request parsed = exchange.parse(domain);
        Operation operation = Operation.of(parsed);
        label = operation.label();
        run(operation, parsed, exchange);
      } catch (S3Exception e) {
        error = e.error().code();
        exchange.send(e);
      }
      metrics.record(label, error, start, exchange);
      callback.succeeded();
    } catch (IOException e) {
      LOG.debug("aborted {} request {}", label, exchange.id(), e);
      metrics.record(label, ABORTED, start, exchange);
      callback.failed(
          new EofException(e)); // closes the connection, so the client sees a short body
    }
    return true;
  }

  /// Throws an [S3Exception] for every failure but that of the connection.
  private void run(Operation operation, S3Request request, Exchange exchange) throws IOException {
    try {
      operations.run(operation, request, exchange);
    } catch (SkerryException e) {
      S3Exception failure = Failures.of(e, request);
      if (failure.error() == S3Error.INTERNAL_ERROR) {
        LOG.warn("{} request {} failed: {}", operation.label(), exchange.id(), e.getMessage());
      }
      throw failure;
    } catch (RuntimeException e) {
      LOG.error("{} request {} failed", operation.label(), exchange.id(), e);
      throw S3Error.INTERNAL_ERROR.because("The gateway failed. Its log has the details.");
    }
  }

  /// Answers requests that Jetty refuses: malformed ones, and those that arrive during shutdown.
  private static boolean sendJettyError(Request request, Response response, Callback callback) {
    int status = response.getStatus();
    S3Error error =
        status == 503
            ? S3Error.SERVICE_UNAVAILABLE
            : status >= 500 ? S3Error.INTERNAL_ERROR : S3Error.INVALID_REQUEST;
    String message = String.valueOf(request.getAttribute(ErrorHandler.ERROR_MESSAGE));
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/xml");
    response.write(
        true, StandardCharsets.UTF_8.encode(error.because(message).toXml("").finish()), callback);
    return true;
  }
}
