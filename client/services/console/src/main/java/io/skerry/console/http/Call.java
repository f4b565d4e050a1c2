package io.skerry.console.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Fields;

/// The input of one API request. Invalid input raises an [ApiException]. Not thread-safe.
public final class Call {
  private static final int MAX_JSON_BYTES = 1 << 20;

  private final Request request;
  private final Fields query;

  Call(Request request) {
    this.request = request;
    this.query = Request.extractQueryParameters(request);
  }

  /// Returns a required query parameter.
  public String query(String name) {
    return optionalQuery(name)
        .orElseThrow(() -> ApiException.badRequest("Missing parameter: " + name));
  }

  /// Returns a query parameter, if present.
  public Optional<String> optionalQuery(String name) {
    return Optional.ofNullable(query.getValue(name));
  }

  /// Parses a JSON body of at most 1 MiB into a record, all of whose fields are required.
  public <T> T json(Class<T> type) throws IOException {
    byte[] json = body().readNBytes(MAX_JSON_BYTES + 1);
    if (json.length > MAX_JSON_BYTES) {
      throw new ApiException(
          HttpStatus.PAYLOAD_TOO_LARGE_413, "TOO_BIG", "The request body exceeds 1 MiB");
    }
    return JsonCodec.read(json, type);
  }

  /// Returns the body as a stream, which fails if the browser disconnects early. Call only once.
  public InputStream body() {
    return Content.Source.asInputStream(request);
  }

  public Browser browser() {
    String agent = Objects.requireNonNullElse(request.getHeaders().get(HttpHeader.USER_AGENT), "");
    // Each browser and system also names those that it imitates, which come later in these lists.
    String name =
        Stream.of("Edg", "Firefox", "Chrome", "Safari")
            .filter(agent::contains)
            .findFirst()
            .orElse("Browser");
    String description =
        name.replace("Edg", "Edge")
            + Stream.of("Android", "iPhone", "iPad", "Windows", "Mac", "Linux")
                .filter(agent::contains)
                .findFirst()
                .map(" on "::concat)
                .orElse("")
            + ", "
            + Request.getRemoteAddr(request);
    var peer = (InetSocketAddress) request.getConnectionMetaData().getRemoteSocketAddress();
    return new Browser(description, peer.getAddress());
  }

  /// Returns the declared length of the body in bytes, or -1 if it is unknown.
  public long length() {
    return request.getLength();
  }
}
