package io.skerry.store;

import static io.skerry.store.StoreAssertions.assertFails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.skerry.store.StoreException.Kind;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// How an S3 store handles the responses of a scripted server on loopback.
@Timeout(120)
final class S3ResponsesTest {
  private static final byte[] DATA = "data".getBytes(UTF_8);
  private static final HttpHandler OK = respond(200, "data");
  private static final HttpHandler MISSING = respond(404, "");

  /// Sends half of the announced body, and leaves the connection open.
  private static final HttpHandler STALLED =
      exchange -> {
        exchange.sendResponseHeaders(200, DATA.length);
        exchange.getResponseBody().write(DATA, 0, 2);
        exchange.getResponseBody().flush();
      };

  private static final HttpHandler BROKEN =
      exchange -> {
        STALLED.handle(exchange);
        throw new IOException("closes the connection");
      };

  private final Queue<HttpHandler> script = new ConcurrentLinkedQueue<>();

  /// The methods, with a question mark for a conditional request.
  private final List<String> requests = new CopyOnWriteArrayList<>();

  private final HttpServer server;
  private final Path credentials;
  private final Backend store;

  S3ResponsesTest(@TempDir Path directory) throws IOException {
    credentials =
        Files.writeString(directory.resolve("credentials"), S3CredentialsTest.profile("default"));
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    store = open(Duration.ofDays(1));
  }

  private Backend open(Duration timeout) {
    String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
    return ObjectStores.backend(
        StoreDescriptor.ofUrl("s3://bucket/prefix", endpoint, ""),
        "cluster",
        Optional.of(credentials),
        timeout);
  }

  @BeforeEach
  void start() {
    server.createContext(
        "/",
        exchange -> {
          boolean conditional = exchange.getRequestHeaders().containsKey("If-None-Match");
          requests.add(exchange.getRequestMethod() + (conditional ? "?" : ""));
          script.remove().handle(exchange);
        });
    server.start();
  }

  @AfterEach
  void stop() {
    store.close();
    server.stop(0);
  }

  /// Responds without a `Content-Length`, as some proxies do.
  private static HttpHandler respond(int status, String body, String... header) {
    return exchange -> {
      try (exchange) {
        exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
        if (header.length > 0) {
          exchange.getResponseHeaders().add(header[0], header[1]);
        }
        exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : 0);
        if (!body.isEmpty()) {
          exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
      }
    };
  }

  private static HttpHandler error(int status, String code) {
    return respond(status, "<Error><Code>" + code + "</Code></Error>");
  }

  private void expect(HttpHandler... responses) {
    script.addAll(List.of(responses));
  }

  @Test
  void readsResponsesWithoutALength() throws StoreException {
    HttpHandler range = respond(206, "at", "Content-Range", "bytes 1-2/3");
    expect(OK, range, range, OK);
    assertArrayEquals(DATA, store.get("a"));
    assertArrayEquals("at".getBytes(UTF_8), store.get("a", 1, 2));
    assertFails(Kind.TRUNCATED, "truncated", () -> store.get("a", 1, 3));
    assertFails(Kind.UNAVAILABLE, "range requests", () -> store.get("a", 1, 2));
  }

  @Test
  void brokenBodyIsRetriedTwiceAndIsNotDamage() throws StoreException {
    expect(BROKEN, BROKEN, OK, BROKEN, BROKEN, BROKEN);
    assertArrayEquals(DATA, store.get("a"));
    assertFails(Kind.UNAVAILABLE, "failed", () -> store.get("a", 0, DATA.length));
    assertEquals(6, requests.size());
  }

  @Test
  void serverErrorIsRetriedTwiceAndIsNotAMissingObject() throws StoreException {
    HttpHandler failed = respond(500, "");
    expect(failed, failed, failed, MISSING);
    assertFails(Kind.UNAVAILABLE, "HTTP 500", () -> store.stat("a"));
    assertEquals(3, requests.size());
    assertEquals(Optional.empty(), store.stat("a"));
  }

  @Test
  void serverWithoutConditionalWritesIsAskedBeforeEachUpload() throws StoreException {
    HttpHandler stored = respond(200, "");
    expect(error(501, "NotImplemented"), MISSING, stored, MISSING, stored);
    store.put("a", DATA, DATA.length, false);
    store.put("b", DATA, DATA.length, false);
    assertEquals(List.of("PUT?", "HEAD", "PUT", "HEAD", "PUT"), requests);
  }

  @Test
  void serverMustRejectAWrongChecksum() throws StoreException {
    expect(error(400, "BadDigest"), respond(200, ""), respond(204, ""));
    store.prepare();
    assertFails(Kind.UNAVAILABLE, "wrong Content-MD5", store::prepare);
    assertEquals(List.of("PUT", "PUT", "DELETE"), requests);
  }

  @Test
  void stalledDownloadTimesOut() {
    expect(STALLED);
    try (Backend impatient = open(Duration.ofMillis(50))) {
      assertFails(Kind.UNAVAILABLE, "no response", () -> impatient.get("a"));
    }
  }

  @Test
  void stalledUploadTimesOut() {
    expect(_ -> {});
    byte[] exceedsSocketBuffers = new byte[16 << 20];
    try (Backend impatient = open(Duration.ofMillis(20))) {
      assertFails(
          Kind.UNAVAILABLE,
          "no response",
          () -> impatient.put("a", exceedsSocketBuffers, exceedsSocketBuffers.length, false));
    }
  }
}
