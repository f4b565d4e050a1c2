package io.skerry.provision.join;

import com.sun.net.httpserver.HttpServer;
import io.skerry.transport.net.HostPort;
import io.skerry.transport.security.EnrollmentSecret;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.security.MessageDigest;
import java.util.UUID;

/// Lets a server that is waiting to enroll confirm, on its status port, that it belongs to no
/// cluster. Only a confirmation counts: a server that does not respond may have data.
final class EmptyServerProbe implements AutoCloseable {
  private static final String PATH = "/empty";
  private static final int TIMEOUT_MILLIS = 5_000;

  private final HttpServer http;

  /// Confirms until closed.
  EmptyServerProbe(HostPort self, EnrollmentSecret secret) throws IOException {
    http =
        HttpServer.create(
            ServerAddresses.listenAddress(Deployment.statusAddress(self)).socketAddress(), 0);
    http.setExecutor(Thread::startVirtualThread);
    http.createContext(
        PATH,
        exchange -> {
          try (exchange) {
            byte[] mac =
                secret.emptyMac(
                    self.toString(), String.valueOf(exchange.getRequestURI().getQuery()));
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, mac.length);
            exchange.getResponseBody().write(mac);
          }
        });
    http.start();
  }

  static boolean confirms(HostPort server, EnrollmentSecret secret) {
    String challenge = UUID.randomUUID().toString();
    byte[] expected = secret.emptyMac(server.toString(), challenge);
    try {
      URI uri = URI.create("http://" + Deployment.statusAddress(server) + PATH + '?' + challenge);
      URLConnection connection = uri.toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      try (InputStream body = connection.getInputStream()) {
        return MessageDigest.isEqual(expected, body.readNBytes(expected.length));
      }
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    http.stop(0);
  }
}
