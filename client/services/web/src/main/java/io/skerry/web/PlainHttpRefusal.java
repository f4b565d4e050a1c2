package io.skerry.web;

import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// Tells a client that sends plain HTTP to a TLS port what to change. A redirect would keep the
/// unsafe URL in use.
final class PlainHttpRefusal extends Handler.Wrapper {
  /// In the form of an S3 error, which those clients display, and so do browsers.
  private static final String BODY =
      "<Error><Code>InvalidRequest</Code><Message>This port uses TLS; change the URL to https://."
          + " For S3 clients, see: skerry s3 certificate --help</Message></Error>\n";

  PlainHttpRefusal(Handler handler) {
    super(handler);
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws Exception {
    if (request.getConnectionMetaData().isSecure()) {
      return super.handle(request, response, callback);
    }
    response.setStatus(HttpStatus.BAD_REQUEST_400);
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/xml");
    response.getHeaders().put(HttpHeader.CONNECTION, "close");
    // A browser may still store a session for the origin without TLS.
    response.getHeaders().put("Clear-Site-Data", "\"storage\"");
    Content.Sink.write(response, true, BODY, callback);
    return true;
  }
}
