package io.skerry.s3.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.web.Work;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;

/// One HTTP request and its response. Calls block. Not thread-safe.
public final class Exchange {
  private static final String DECLARATION = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";
  private static final HexFormat HEX = HexFormat.of().withUpperCase();
  private static final Duration MAX_DISCARD_TIME = Duration.ofSeconds(10);
  private static final int DISCARD_STEP_BYTES = 2048;

  private final Request request;
  private final Response response;
  private final String id = HEX.toHexDigits(ThreadLocalRandom.current().nextLong());
  private final InputStream body;
  private boolean keptAlive;
  private boolean sts;
  private long receivedBytes;
  private long sentBytes;

  public Exchange(Request request, Response response) {
    this.request = request;
    this.response = response;
    body = new Body(Content.Source.asInputStream(request));
    response.getHeaders().put("x-amz-request-id", id);
  }

  /// Decodes the request; see [S3Request#parse].
  public S3Request parse(Optional<String> domain) throws S3Exception {
    Map<String, String> headers = HashMap.newHashMap(request.getHeaders().size());
    for (HttpField field : request.getHeaders()) {
      String value = decodeHeader(Objects.requireNonNullElse(field.getValue(), ""));
      headers.merge(field.getLowerCaseName(), value, (first, next) -> first + "," + next);
    }
    HttpURI uri = request.getHttpURI();
    return S3Request.parse(
        request.getMethod(),
        Objects.requireNonNullElse(uri.getPath(), ""),
        Objects.requireNonNullElse(uri.getQuery(), ""),
        headers,
        domain);
  }

  /// Jetty maps each byte to a character. Clients sign UTF-8, but some send ISO 8859-1.
  private static String decodeHeader(String value) {
    return isAscii(value)
        ? value
        : UriCoding.utf8(value.getBytes(ISO_8859_1), value.length()).orElse(value);
  }

  private static boolean isAscii(String value) {
    for (int i = 0; i < value.length(); i++) {
      if (value.charAt(i) > 0x7f) {
        return false;
      }
    }
    return true;
  }

  /// Returns the request body. The first read answers `Expect: 100-continue`.
  public InputStream body() {
    return body;
  }

  /// Returns the scheme and authority that the client used.
  public String origin() {
    return request.getHttpURI().getScheme() + "://" + request.getHttpURI().getAuthority();
  }

  /// Sets a response header, unless the value is empty or [#keepAlive] has sent the headers.
  public Exchange header(String name, String value) {
    if (!value.isEmpty() && !keptAlive) {
      metadata(name, value);
    }
    return this;
  }

  /// Sets a response header that may be empty.
  public void metadata(String name, String value) {
    response
        .getHeaders()
        .put(name, isAscii(value) ? value : new String(value.getBytes(UTF_8), ISO_8859_1));
  }

  /// Sends a response without a body.
  public void send(int status) throws IOException {
    response.setStatus(status);
    write(true, BufferUtil.EMPTY_BUFFER);
  }

  /// Sends a document with status 200.
  public void send(XmlWriter document) throws IOException {
    send(200, document);
  }

  /// Sends a document. After [#keepAlive] has sent status 200, only the document follows.
  public void send(int status, XmlWriter document) throws IOException {
    byte[] bytes = ((keptAlive ? "" : DECLARATION) + document.finish()).getBytes(UTF_8);
    if (!keptAlive) {
      header("Content-Type", "application/xml").start(status, bytes.length);
    }
    write(true, ByteBuffer.wrap(bytes));
  }

  /// Selects the format of the Security Token Service for errors.
  public void useStsErrors() {
    sts = true;
  }

  /// Sends an error.
  ///
  /// @throws S3Exception the same error, if a part of another response has already been sent
  public void send(S3Exception error) throws IOException {
    if (response.isCommitted() && !keptAlive) {
      throw error;
    }
    send(error.error().status(), sts ? error.toStsXml(id) : error.toXml(id));
    if (receivedBytes > 0 || !request.getHeaders().contains(HttpHeader.EXPECT)) {
      discardBody();
    }
  }

  /// Many clients read the response only after sending the body. If the connection were closed
  /// before that, they would report a broken pipe instead of the error.
  private void discardBody() throws IOException {
    long deadline = System.nanoTime() + MAX_DISCARD_TIME.toNanos();
    try {
      boolean more = body.read() >= 0;
      while (more && System.nanoTime() - deadline < 0) {
        more = body.skip(DISCARD_STEP_BYTES) > 0;
      }
    } catch (S3Exception _) {
      // The client has stopped sending.
    }
  }

  /// Sets the status and length of a response whose body is sent with [#write].
  public void start(int status, long length) {
    response.setStatus(status);
    response.getHeaders().put(HttpHeader.CONTENT_LENGTH, length);
  }

  public void write(boolean last, ByteBuffer bytes) throws IOException {
    sentBytes += bytes.remaining();
    Content.Sink.write(response, last, bytes);
  }

  /// Runs work on this thread. If it outlasts `interval`, the client receives status 200 and then a
  /// space per interval, and the caller must send a document or an error, as Amazon S3 does.
  ///
  /// @param work must not use this exchange
  public <T> T keepAlive(Duration interval, Work<T> work) throws IOException {
    CountDownLatch done = new CountDownLatch(1);
    var whitespace =
        CompletableFuture.runAsync(
            () -> sendWhitespace(interval, done), Thread::startVirtualThread);
    try {
      return work.run();
    } finally {
      done.countDown();
      whitespace.join();
    }
  }

  private void sendWhitespace(Duration interval, CountDownLatch done) {
    try {
      while (!done.await(interval.toNanos(), TimeUnit.NANOSECONDS)) {
        String text = keptAlive ? " " : DECLARATION;
        header("Content-Type", "application/xml");
        keptAlive = true;
        write(false, UTF_8.encode(text));
      }
    } catch (IOException _) {
      // The client is gone. The work continues, and sending its result will fail.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  public String id() {
    return id;
  }

  public long receivedBytes() {
    return receivedBytes;
  }

  public long sentBytes() {
    return sentBytes;
  }

  /// Counts bytes, and distinguishes the client's failures from the cluster's.
  private final class Body extends BlockInputStream {
    private final InputStream in;

    Body(InputStream in) {
      this.in = in;
    }

    @Override
    protected int readSome(byte[] bytes, int offset, int length) throws S3Exception {
      try {
        int count = in.read(bytes, offset, length);
        receivedBytes += Math.max(count, 0);
        return count;
      } catch (IOException | RuntimeException e) {
        throw e.getCause() instanceof TimeoutException
            ? S3Error.REQUEST_TIMEOUT.because("The client stopped sending the body.")
            : S3Error.INCOMPLETE_BODY.because("The body is malformed or shorter than declared.");
      }
    }
  }
}
