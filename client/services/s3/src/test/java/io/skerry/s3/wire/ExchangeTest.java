package io.skerry.s3.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.web.ListenAddress;
import io.skerry.web.WebServer;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ExchangeTest {
  @ParameterizedTest
  @ValueSource(strings = {"Result", "Error"})
  void slowWorkSendsWhitespaceBeforeItsOutcome(String root) throws Exception {
    CompletableFuture<Boolean> received =
        new CompletableFuture<Boolean>().orTimeout(1, TimeUnit.MINUTES);
    Handler handler =
        new Handler.Abstract() {
          @Override
          public boolean handle(Request request, Response response, Callback callback)
              throws IOException {
            Exchange exchange = new Exchange(request, response);
            exchange.keepAlive(Duration.ofMillis(5), received::join);
            if (root.equals("Error")) {
              exchange.send(S3Error.INVALID_PART.because("late"));
            } else {
              exchange.header("x-amz-version-id", "late").send(XmlWriter.document(root));
            }
            callback.succeeded();
            return true;
          }
        };
    try (WebServer server =
            new WebServer(
                ListenAddress.loopback(), new WebServer.Settings("test", 8, _ -> {}), handler);
        HttpClient client = HttpClient.newHttpClient()) {
      var response =
          client.send(HttpRequest.newBuilder(server.uri()).build(), BodyHandlers.ofInputStream());
      String start = new String(response.body().readNBytes(42), UTF_8);
      received.complete(true);
      String document = start + new String(response.body().readAllBytes(), UTF_8);
      assertEquals(200, response.statusCode());
      assertTrue(start.endsWith("?>\n   "), start);
      assertEquals(root, XmlElement.parse(document, root).name());
    }
  }
}
