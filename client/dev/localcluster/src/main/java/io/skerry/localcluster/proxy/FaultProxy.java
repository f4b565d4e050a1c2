package io.skerry.localcluster.proxy;

import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// A loopback TCP proxy that injects faults into the connections to one server. Thread-safe.
public final class FaultProxy implements AutoCloseable {
  private static final int BUFFER_BYTES = 64 * 1024;
  private static final int PACKET_BYTES = 1_448;
  private static final int MAX_SOCKETS = 2_048;
  private static final int CONNECT_MILLIS = 2_000;

  /// The network path of one connection.
  interface Link {
    void awaitUp() throws InterruptedException;
  }

  /// Finds the link of a new connection.
  interface Links {
    Link from(int callerPort) throws IOException;
  }

  private final ServerSocket listener;
  private final InetSocketAddress target;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private volatile boolean droppingReplies;
  private volatile boolean refusing;
  private volatile long delayNanos;
  private volatile int maxReadBytes = BUFFER_BYTES;
  private volatile long maxReplyBytes = Long.MAX_VALUE;
  private final AtomicLong replyBytes = new AtomicLong();

  private FaultProxy(ServerSocket listener, InetSocketAddress target) {
    this.listener = listener;
    this.target = target;
  }

  /// Starts a proxy in front of `host:port`.
  public static FaultProxy inFrontOf(String address) {
    try {
      return start(0, HostPort.parse(address).socketAddress(), _ -> () -> {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static FaultProxy start(int port, InetSocketAddress target, Links links) throws IOException {
    FaultProxy proxy =
        new FaultProxy(new ServerSocket(port, 0, InetAddress.getLoopbackAddress()), target);
    Thread.ofPlatform().daemon().name("fault-proxy").start(() -> proxy.accept(links));
    return proxy;
  }

  /// Returns the proxy's `host:port`.
  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /// Discards all further data from the server. Requests are still delivered.
  public void dropReplies() {
    droppingReplies = true;
  }

  /// Ends [#disconnect] and [#dropReplies] for new connections.
  public void restore() {
    droppingReplies = false;
    refusing = false;
  }

  /// Closes all connections and refuses new ones until [#restore].
  public void disconnect() throws IOException {
    refusing = true;
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  /// Discards server data beyond this many bytes per connection, so that the handshake succeeds but
  /// a large response is lost.
  public void dropRepliesBeyond(long bytes) {
    maxReplyBytes = bytes;
  }

  /// Returns the total bytes received from the server, including discarded ones.
  public long replyBytes() {
    return replyBytes.get();
  }

  /// Delays each forwarded buffer, in both directions.
  public void delayMillis(long millis) {
    delayNanos = millis * 1_000_000;
  }

  /// Limits the bandwidth of each connection, in each direction.
  public void throttle(int bytesPerSecond) {
    maxReadBytes = PACKET_BYTES;
    delayNanos = 1_000_000_000L * PACKET_BYTES / bytesPerSecond;
  }

  @Override
  public void close() {
    try {
      listener.close();
      for (Socket socket : sockets) {
        socket.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void accept(Links links) {
    while (!listener.isClosed()) {
      try {
        admit(listener.accept(), links);
      } catch (IOException e) {
        if (!listener.isClosed()) {
          System.err.println("proxy for " + target + ": " + e.getMessage());
        }
      }
    }
  }

  /// Finds the link on the accepting thread. This can take seconds on a host with many sockets,
  /// during which a virtual thread would hold a carrier that established connections need.
  private void admit(Socket caller, Links links) throws IOException {
    try {
      Link link = links.from(caller.getPort());
      sockets.add(caller);
      Thread.ofVirtual().start(() -> serve(caller, link));
    } catch (IOException e) {
      caller.close();
    }
  }

  private void serve(Socket caller, Link link) {
    Socket server = new Socket();
    sockets.add(server);
    try (caller;
        server) {
      if (refusing || listener.isClosed() || sockets.size() > MAX_SOCKETS) {
        return;
      }
      link.awaitUp();
      server.connect(target, CONNECT_MILLIS);
      caller.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      Thread.ofVirtual().start(() -> pump(server, caller, link, true));
      pump(caller, server, link, false);
    } catch (IOException e) {
      // The caller sees its connection closed.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      sockets.remove(caller);
      sockets.remove(server);
    }
  }

  /// Forwards until one side ends, then closes both. A link that is down delays the close too.
  private void pump(Socket from, Socket to, Link link, boolean replies) {
    try (from;
        to) {
      try {
        forward(from.getInputStream(), to.getOutputStream(), link, replies);
      } finally {
        link.awaitUp();
      }
    } catch (IOException e) {
      // The other side sees its connection closed.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void forward(InputStream in, OutputStream out, Link link, boolean replies)
      throws IOException, InterruptedException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long forwarded = 0;
    for (int n = in.read(buffer, 0, maxReadBytes); n >= 0; n = in.read(buffer, 0, maxReadBytes)) {
      LockSupport.parkNanos(delayNanos);
      link.awaitUp();
      int length = n;
      if (replies) {
        replyBytes.addAndGet(n);
        length = droppingReplies ? 0 : Math.clamp(maxReplyBytes - forwarded, 0, n);
        forwarded += length;
      }
      out.write(buffer, 0, length);
    }
  }
}
