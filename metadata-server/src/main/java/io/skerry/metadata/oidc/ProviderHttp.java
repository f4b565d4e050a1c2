package io.skerry.metadata.oidc;

import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import io.skerry.metadata.oidc.ProviderException.Kind;
import io.skerry.metadata.security.TrustedCas;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/// Sends requests to an identity provider: only over HTTPS or to loopback, without redirects, and
/// with limits on the total time and the size of the response. Thread-safe.
public final class ProviderHttp implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_RESPONSE_BYTES = 512 << 10;
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");

  private final HttpClient client;

  /// @param caCertificates the CAs to trust as PEM; empty for those of the JVM
  public ProviderHttp(String caCertificates) throws ProviderException {
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
    try {
      if (!caCertificates.isEmpty()) {
        builder.sslContext(TrustedCas.sslContext(caCertificates));
      }
    } catch (GeneralSecurityException | IOException e) {
      throw new ProviderException(Kind.FAILING, "invalid CA certificates: " + e.getMessage(), e);
    }
    client = builder.build();
  }

  /// Returns the URL if it is safe to send secrets to it and to trust its responses.
  public static URI requireSecure(@Nullable URI url, String purpose) throws ProviderException {
    if (url == null
        || url.getHost() == null
        || !("https".equals(url.getScheme())
            || ("http".equals(url.getScheme()) && LOOPBACK.matcher(url.getHost()).matches()))) {
      throw ProviderException.failing(
          purpose
              + " must be an https URL, or http on loopback, but is "
              + (url == null ? "missing" : url));
    }
    return url;
  }

  /// Returns the body of a successful response.
  public String get(URI url) throws ProviderException {
    HTTPResponse response =
        send(new HTTPRequest(HTTPRequest.Method.GET, requireSecure(url, "the address")));
    if (!response.indicatesSuccess()) {
      throw ProviderException.failing(url + " returned HTTP status " + response.getStatusCode());
    }
    return Objects.requireNonNullElse(response.getBody(), "");
  }

  HTTPResponse send(HTTPRequest request) throws ProviderException {
    URI url = requireSecure(request.getURI(), "the address");
    CompletableFuture<HttpResponse<String>> pending =
        client.sendAsync(
            convert(request), BodyHandlers.limiting(BodyHandlers.ofString(), MAX_RESPONSE_BYTES));
    try {
      HttpResponse<String> received = pending.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      HTTPResponse response = new HTTPResponse(received.statusCode());
      received
          .headers()
          .firstValue("Content-Type")
          .ifPresent(it -> response.setHeader("Content-Type", it));
      response.setBody(received.body());
      return response;
    } catch (ExecutionException e) {
      throw new ProviderException(Kind.FAILING, url + ": " + describe(e.getCause()), e);
    } catch (TimeoutException e) {
      throw new ProviderException(
          Kind.FAILING, url + " did not respond within " + TIMEOUT.toSeconds() + "s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProviderException(Kind.FAILING, "interrupted while calling " + url, e);
    } finally {
      pending.cancel(true);
    }
  }

  private static HttpRequest convert(HTTPRequest request) throws ProviderException {
    HttpRequest.Builder converted =
        HttpRequest.newBuilder(request.getURI())
            // Kubernetes serves its keys only as the second type.
            .header("Accept", "application/json, application/jwk-set+json")
            .method(
                request.getMethod().name(),
                request.getBody() == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(request.getBody()));
    try {
      request
          .getHeaderMap()
          .forEach((name, values) -> converted.setHeader(name, values.getFirst()));
    } catch (IllegalArgumentException e) {
      throw new ProviderException(Kind.FAILING, "the provider sent a malformed access token", e);
    }
    return converted.build();
  }

  private static String describe(@Nullable Throwable failure) {
    return switch (failure) {
      case SSLHandshakeException e ->
          "TLS failed; if a private CA issued the certificate, pass it with --ca-file (%s)"
              .formatted(e.getMessage());
      case ConnectException _ -> "cannot connect";
      case null, default -> String.valueOf(failure);
    };
  }

  /// Lets the requests in progress finish. Does not block.
  @Override
  public void close() {
    client.shutdown();
  }
}
