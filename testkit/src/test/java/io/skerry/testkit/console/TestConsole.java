package io.skerry.testkit.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.Skerry;
import io.skerry.client.admin.Outage;
import io.skerry.client.config.ClientConfig;
import io.skerry.console.Console;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.web.ListenAddress;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// A console in this JVM, and an HTTP client that is signed in to it.
public final class TestConsole implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /// A complete HTTP response.
  public record Reply(HttpResponse<byte[]> response) {
    int status() {
      return response.statusCode();
    }

    String header(String name) {
      return response.headers().firstValue(name).orElse("");
    }

    String text() {
      return new String(response.body(), StandardCharsets.UTF_8);
    }

    /// Asserts the status and parses the body.
    JsonNode expect(int status) throws IOException {
      assertEquals(status, status(), () -> response.request() + ": " + text());
      return JSON.readTree(response.body());
    }

    public JsonNode ok() throws IOException {
      return expect(200);
    }
  }

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Optional<Personal> personal;
  private final URI uri;
  private final String session;

  public TestConsole(LocalCluster cluster, String user) throws IOException {
    this(cluster.config(user, ""));
  }

  TestConsole(ClientConfig config) throws IOException {
    Skerry skerry = Skerry.connect(config);
    Console console =
        new Console(
            skerry,
            config,
            ListenAddress.loopback(),
            report -> Outage.of(report, "skerry", /* dev= */ false));
    personal = Optional.of(new Personal(skerry, console));
    uri = console.uri();
    session = logIn(console.newLoginUrl()).ok().get("token").asString();
  }

  /// Calls a shared console with a bearer token, which may be invalid.
  TestConsole(URI uri, String session) {
    this.personal = Optional.empty();
    this.uri = uri;
    this.session = session;
  }

  private record Personal(Skerry skerry, Console console) {}

  String session() {
    return session;
  }

  Console console() {
    return personal.orElseThrow().console();
  }

  /// Returns the client that the console uses.
  Skerry skerry() {
    return personal.orElseThrow().skerry();
  }

  Reply logIn(URI link) throws IOException {
    String token = link.getFragment().substring(link.getFragment().indexOf('=') + 1);
    return send(
        HttpRequest.newBuilder(link.resolve("/api/login"))
            .header("Authorization", "Bearer " + token)
            .POST(HttpRequest.BodyPublishers.noBody()));
  }

  /// Sends a GET request. Here and below, `query` alternates names and values.
  public Reply get(String path, String... query) throws IOException {
    return send(request(path, query));
  }

  /// Posts a map or record as JSON.
  public Reply post(String path, Object body) throws IOException {
    return upload(path, JSON.writeValueAsBytes(body));
  }

  Reply upload(String path, byte[] body, String... query) throws IOException {
    return send(request(path, query).POST(HttpRequest.BodyPublishers.ofByteArray(body)));
  }

  /// Obtains a download ticket and uses it.
  Reply download(String path, String... query) throws IOException {
    return send(anonymous(upload(path, new byte[0], query).ok().get("url").asString()));
  }

  HttpRequest.Builder request(String path, String... query) {
    StringBuilder url = new StringBuilder(path);
    for (int i = 0; i < query.length; i += 2) {
      url.append(i == 0 ? '?' : '&').append(query[i]).append('=');
      url.append(URLEncoder.encode(query[i + 1], StandardCharsets.UTF_8));
    }
    return anonymous(url.toString()).header("Authorization", "Bearer " + session);
  }

  HttpRequest.Builder anonymous(String path) {
    return HttpRequest.newBuilder(uri.resolve(path)).timeout(Duration.ofMinutes(2));
  }

  Reply send(HttpRequest.Builder request) throws IOException {
    try {
      return new Reply(http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  /// Sends a GET request that an HTTP client would refuse or normalize, and closes the socket.
  static int rawStatus(Socket socket, String host, String path) throws IOException {
    try (socket) {
      String request =
          "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return Integer.parseInt(response.split(" ", 3)[1]);
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
    personal.ifPresent(it -> it.console().close());
    personal.ifPresent(it -> it.skerry().close());
  }
}
