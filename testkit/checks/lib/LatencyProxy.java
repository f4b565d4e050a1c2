import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/// A loopback TCP proxy that simulates a high-latency link. Prints its listening port.
///
/// Arguments: `LISTEN_PORT HOST:PORT MILLIS MEGABITS`. Port 0 selects a free port. MILLIS is the
/// round-trip time. MEGABITS limits the response bandwidth of each connection; 0 means unlimited.
@SuppressWarnings("DefaultPackage") // launched from source
final class LatencyProxy {
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Packet(byte[] bytes, long dueNanos) {}

  private LatencyProxy() {}

  public static void main(String[] args) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    String[] target = args[1].split(":", 2);
    long oneWay = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(args[2])) / 2;
    try (ServerSocket listener = new ServerSocket(Integer.parseInt(args[0]), 0, loopback)) {
      System.out.println(listener.getLocalPort());
      while (true) {
        Socket client = listener.accept();
        try {
          Socket server = new Socket(target[0], Integer.parseInt(target[1]));
          forward(client, server, oneWay, 0);
          forward(server, client, oneWay, Long.parseLong(args[3]));
        } catch (IOException e) {
          client.close();
        }
      }
    }
  }

  private static void forward(Socket from, Socket to, long nanos, long megabits)
      throws IOException {
    to.setTcpNoDelay(true);
    BlockingQueue<Packet> queue = new ArrayBlockingQueue<>(1_024);
    Thread out = Thread.ofPlatform().start(() -> deliver(queue, to));
    Thread.ofPlatform()
        .start(() -> {
          read(from, queue, nanos, megabits);
          out.interrupt();
        });
  }

  private static void read(Socket from, BlockingQueue<Packet> queue, long nanos, long megabits) {
    byte[] buffer = new byte[128 << 10];
    try {
      for (int n; (n = from.getInputStream().read(buffer)) > 0; ) {
        TimeUnit.MICROSECONDS.sleep(megabits == 0 ? 0 : 8L * n / megabits);
        queue.put(new Packet(Arrays.copyOf(buffer, n), System.nanoTime() + nanos));
      }
    } catch (IOException | InterruptedException e) {
      // the connection was closed
    }
  }

  private static void deliver(BlockingQueue<Packet> queue, Socket to) {
    try (to) {
      while (true) {
        Packet next = queue.take();
        TimeUnit.NANOSECONDS.sleep(next.dueNanos() - System.nanoTime());
        to.getOutputStream().write(next.bytes());
      }
    } catch (IOException | InterruptedException e) {
      // the connection was closed
    }
  }
}
