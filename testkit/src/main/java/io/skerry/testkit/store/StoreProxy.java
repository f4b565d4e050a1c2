package io.skerry.testkit.store;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An HTTP proxy on loopback that counts the requests to an S3 server and injects faults. It uses
/// only the JDK, so that the checks can compile it alone. Thread-safe.
public final class StoreProxy implements AutoCloseable {
  private static final Pattern CONTENT_LENGTH = Pattern.compile("(?im)^content-length: *(\\d+)");

  private final ServerSocket listener;
  private final int target;
  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
  private final LongAdder puts = new LongAdder();
  private final LongAdder uploadedBytes = new LongAdder();
  private final LongAdder downloadedBytes = new LongAdder();
  private volatile Fault fault = Fault.NONE;

  /// What happens to each request.
  public enum Fault {
    NONE,
    /// It fails with HTTP 503.
    FAIL,
    /// It fails with HTTP 403 unless it is a GET or HEAD.
    READ_ONLY,
    /// It is never answered, and its body is not read.
    STALL,
    /// It is executed, but the response stops halfway.
    STALL_RESPONSE,
    /// It is executed, but the connection closes halfway through the response.
    BREAK_RESPONSE,
    /// One byte of the uploaded or downloaded object is changed.
    CORRUPT
  }

  /// The traffic so far. Bytes are those of message bodies.
  public record Counts(long puts, long uploadedBytes, long downloadedBytes) {}

  /// @param target the port of the S3 server on loopback
  public StoreProxy(int target) throws IOException {
    this.target = target;
    this.listener = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().name("store-proxy").start(this::accept);
  }

  public String endpoint() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  /// Applies to later requests. Stalled ones stay stalled.
  public void setFault(Fault next) {
    fault = next;
  }

  public Counts counts() {
    return new Counts(puts.sum(), uploadedBytes.sum(), downloadedBytes.sum());
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        clients.add(client);
        Thread.ofVirtual().start(() -> serve(client));
      }
    } catch (IOException e) {
      // The proxy was closed.
    }
  }

  /// Serves one request. A stalled connection stays open until the proxy is closed.
  private void serve(Socket client) {
    Fault current = fault;
    if (current == Fault.STALL) {
      return;
    }
    try (client) {
      InputStream in = new BufferedInputStream(client.getInputStream());
      byte[] response = respond(in, client.getOutputStream(), current);
      boolean partial = current == Fault.STALL_RESPONSE || current == Fault.BREAK_RESPONSE;
      client.getOutputStream().write(response, 0, partial ? response.length / 2 : response.length);
      if (current == Fault.STALL_RESPONSE) {
        in.transferTo(OutputStream.nullOutputStream());
      }
    } catch (IOException e) {
      // The client has given up, or the server is down.
    } finally {
      clients.remove(client);
    }
  }

  /// Returns the part of the response that has not been written to `out`.
  private byte[] respond(InputStream in, OutputStream out, Fault current) throws IOException {
    String head = readHead(in);
    Matcher length = CONTENT_LENGTH.matcher(head);
    byte[] body = in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
    uploadedBytes.add(body.length);
    if (head.startsWith("PUT ")) {
      puts.increment();
    }
    if (current == Fault.FAIL) {
      return error("503 Service Unavailable", "ServiceUnavailable");
    }
    if (current == Fault.READ_ONLY && !head.startsWith("GET ") && !head.startsWith("HEAD ")) {
      return error("403 Forbidden", "AccessDenied");
    }
    try (Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
      server.getOutputStream().write(message(head, body, current == Fault.CORRUPT));
      server.setSoTimeout(60_000);
      InputStream response = new BufferedInputStream(server.getInputStream());
      String responseHead = readHead(response);
      if (current == Fault.NONE) {
        out.write(message(responseHead, new byte[0], false));
        byte[] buffer = new byte[64 << 10];
        for (int count = response.read(buffer); count >= 0; count = response.read(buffer)) {
          downloadedBytes.add(count);
          out.write(buffer, 0, count);
        }
        return new byte[0];
      }
      byte[] responseBody = response.readAllBytes();
      downloadedBytes.add(responseBody.length);
      boolean object = responseHead.startsWith("HTTP/1.1 2") && !head.contains("list-type=");
      return message(responseHead, responseBody, current == Fault.CORRUPT && object);
    }
  }

  /// Returns the start line and the headers, without the empty line and the `Connection` header.
  private static String readHead(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      head.append((char) next);
    }
    return head.substring(0, head.length() - 2).replaceAll("(?im)^connection:.*\r\n", "");
  }

  private static byte[] message(String head, byte[] body, boolean corrupt) {
    byte[] start = (head + "Connection: close\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1);
    byte[] message = Arrays.copyOf(start, start.length + body.length);
    System.arraycopy(body, 0, message, start.length, body.length);
    if (corrupt && body.length > 0) {
      message[start.length + body.length / 2] ^= 1;
    }
    return message;
  }

  private static byte[] error(String status, String code) {
    byte[] body = ("<Error><Code>" + code + "</Code></Error>").getBytes(StandardCharsets.UTF_8);
    return message(
        "HTTP/1.1 " + status + "\r\nContent-Length: " + body.length + "\r\n", body, false);
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket client : clients) {
      client.close();
    }
  }
}
