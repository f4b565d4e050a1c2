package io.skerry.testkit.support;

import io.skerry.web.ListenAddress;
import io.skerry.web.SelfSignedCertificate;
import io.skerry.web.WebServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// Another user's server on the port of a stopped one. It uses the URL's scheme, with a certificate
/// of its own for the same host, and records the requests that reach it.
public final class Impostor implements AutoCloseable {
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final WebServer server;

  /// @param directory receives the certificate
  public Impostor(URI url, Path directory) throws IOException {
    var certificate =
        new SelfSignedCertificate(directory).obtain(List.of(url.getHost()), Instant.now());
    var address =
        new ListenAddress(
            new InetSocketAddress(url.getHost(), url.getPort()),
            Optional.of(certificate).filter(_ -> url.getScheme().equals("https")));
    server =
        new WebServer(
            address,
            new WebServer.Settings("impostor", 64, _ -> {}),
            new Handler.Abstract() {
              @Override
              public boolean handle(Request request, Response response, Callback callback) {
                requests.add(request.getMethod() + " " + request.getHttpURI());
                callback.succeeded();
                return true;
              }
            });
  }

  public List<String> requests() {
    return List.copyOf(requests);
  }

  @Override
  public void close() {
    server.close();
  }
}
