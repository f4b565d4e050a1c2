package io.skerry.console.http;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Response;

/// Content that the browser saves and never renders. It must hold no resources, because its ticket
/// may go unused.
///
/// @param name the suggested file name, with any characters
/// @param body runs when the browser presents the ticket
public record Download(String name, Body body) {
  /// Produces the content.
  public interface Body {
    /// Writes the content. A failure aborts the connection, so the browser reports it.
    void writeTo(Target target) throws IOException;
  }

  /// The response.
  public interface Target {
    /// Returns the stream for `length` bytes, or -1 if the length is unknown. Do not close it.
    OutputStream open(long length);
  }

  void send(Response response) throws IOException {
    String encoded =
        URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20").replace("*", "%2A");
    OutputStream out = Content.Sink.asOutputStream(response);
    body.writeTo(
        length -> {
          response
              .getHeaders()
              .put(HttpHeader.CONTENT_TYPE, "application/octet-stream")
              .put("Content-Disposition", "attachment; filename*=UTF-8''" + encoded)
              .put("Content-Security-Policy", "default-src 'none'; sandbox");
          if (length >= 0) {
            response.getHeaders().put(HttpHeader.CONTENT_LENGTH, length);
          }
          return out;
        });
    out.close();
  }
}
