package io.skerry.provision.join;

import io.skerry.client.auth.DeviceCode;
import io.skerry.transport.security.JoinToken;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/// Obtains a join token from a shared console, where a signed-in user confirms a [DeviceCode]. Not
/// thread-safe.
public final class ConsoleLogin implements AutoCloseable {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(40);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Pattern REPLY =
      Pattern.compile("\\{\\s*\"token\":\\s*\"([\\w.-]*)\"\\s*}\\s*");
  private static final int MAX_REPLY_BYTES = 16 << 10;

  private final String secret = UUID.randomUUID().toString();
  private final URI origin;
  private final HttpClient http;

  /// @param url any URL of the console; without a scheme, HTTPS is assumed
  /// @param fingerprint SHA-256 of the only certificate to trust; by default the system's CAs
  ///   decide
  /// @throws IllegalArgumentException if the URL is invalid, or uses plain HTTP beyond loopback
  public ConsoleLogin(String url, Optional<String> fingerprint) {
    String base =
        (url.contains("://") ? url : "https://" + url).replaceFirst("(://[^/?#]*).*", "$1");
    if (!base.matches(
        "https://[\\w.:\\[\\]-]+|http://(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?")) {
      throw new IllegalArgumentException("expected the https:// URL of the shared console");
    }
    origin = URI.create(base);
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    fingerprint.ifPresent(it -> builder.sslContext(pinned(it.replace(":", ""))));
    http = builder.build();
  }

  private static SSLContext pinned(String fingerprint) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new PinnedTrust(fingerprint)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support TLS", e);
    }
  }

  /// Returns the URL at which the user enters the [#code].
  public String page() {
    return origin + "/#/connect";
  }

  public String code() {
    return DeviceCode.of(secret);
  }

  /// Returns the join token if the code has just been confirmed.
  ///
  /// @throws IOException if the URL is not that of a reachable and trusted shared console
  public Optional<String> poll() throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(origin.resolve(DeviceCode.POLL_PATH + "?secret=" + secret))
            .timeout(REQUEST_TIMEOUT)
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    String body;
    try {
      var handler =
          HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofString(), MAX_REPLY_BYTES);
      body = http.send(request, handler).body();
    } catch (SSLHandshakeException e) {
      throw new IOException(
          "the certificate of %s is not trusted; if it is self-signed, copy the command from %s"
              .formatted(origin, page()),
          e);
    } catch (IOException e) {
      throw new IOException(
          "cannot reach "
              + origin
              + Optional.ofNullable(e.getMessage()).map(": "::concat).orElse(""),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
    Matcher reply = REPLY.matcher(body);
    if (!reply.matches()) {
      throw new IOException(origin + " does not respond as a shared Skerry console");
    }
    return Optional.of(reply.group(1)).filter(it -> !it.isEmpty());
  }

  /// Polls until the code is confirmed, and returns the join token. Tolerates failed requests.
  public String await(Duration timeout) throws IOException {
    long start = System.nanoTime();
    IOException failure =
        new IOException("the code was not confirmed in time; run the command again");
    while (System.nanoTime() - start < timeout.toNanos()
        && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      try {
        Optional<String> token = poll();
        if (token.isPresent()) {
          return token.get();
        }
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }

  @Override
  public void close() {
    http.shutdownNow();
  }

  /// Accepts one certificate. The JDK adds the check of the host name.
  private record PinnedTrust(String fingerprint) implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      if (!JoinToken.fingerprint(chain[0]).equalsIgnoreCase(fingerprint)) {
        throw new CertificateException("the fingerprint differs");
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("not a server");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
