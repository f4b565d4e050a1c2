package io.skerry.console.http;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Response;

/// Content that the browser saves or shows as an image, and never opens as a document. It must hold
/// no resources, because its ticket may go unused.
///
/// @param name the suggested file name, with any characters
/// @param type [#UNTYPED], or the media type of an image
/// @param body runs when the browser presents the ticket
public record Download(String name, String type, Body body) {
  /// The media type of content that is only saved.
  public static final String UNTYPED = "application/octet-stream";

  /// Lets an SVG image style itself and contain pictures, and nothing else.
  private static final String POLICY =
      "default-src 'none'; style-src 'unsafe-inline'; img-src data:; sandbox";

  /// Creates content that is only saved.
  public Download(String name, Body body) {
    this(name, UNTYPED, body);
  }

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
    body.writeTo(length -> {
      response
          .getHeaders()
          .put(HttpHeader.CONTENT_TYPE, type)
          .put("Content-Disposition", "attachment; filename*=UTF-8''" + encoded)
          .put("Content-Security-Policy", POLICY);
      if (length >= 0) {
        response.getHeaders().put(HttpHeader.CONTENT_LENGTH, length);
      }
      return out;
    });
    out.close();
  }
}
