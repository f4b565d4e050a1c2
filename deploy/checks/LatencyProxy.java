import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/// A long line on loopback: `OWN_PORT HOST:PORT MILLIS MEGABITS` prints its own port (0: a free
/// one) and passes all on with that round trip. Each connection's answers get that rate, unless it
/// is 0.
final class LatencyProxy {
  private record Piece(byte[] bytes, long dueNanos) {}

  private LatencyProxy() {}

  public static void main(String[] args) throws IOException {
    InetAddress here = InetAddress.getLoopbackAddress();
    String[] target = args[1].split(":", 2);
    long oneWay = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(args[2])) / 2;
    try (ServerSocket port = new ServerSocket(Integer.parseInt(args[0]), 0, here)) {
      System.out.println(port.getLocalPort());
      while (true) {
        Socket caller = port.accept();
        try {
          Socket server = new Socket(target[0], Integer.parseInt(target[1]));
          pass(caller, server, oneWay, 0);
          pass(server, caller, oneWay, Long.parseLong(args[3]));
        } catch (IOException e) {
          caller.close();
        }
      }
    }
  }

  private static void pass(Socket from, Socket to, long nanos, long megabits) throws IOException {
    to.setTcpNoDelay(true);
    BlockingQueue<Piece> line = new ArrayBlockingQueue<>(1_024);
    Thread out = Thread.ofPlatform().start(() -> deliver(line, to));
    Thread.ofPlatform()
        .start(
            () -> {
              take(from, line, nanos, megabits);
              out.interrupt();
            });
  }

  private static void take(Socket from, BlockingQueue<Piece> line, long nanos, long megabits) {
    byte[] buffer = new byte[128 << 10];
    try {
      for (int n; (n = from.getInputStream().read(buffer)) > 0; ) {
        TimeUnit.MICROSECONDS.sleep(megabits == 0 ? 0 : 8L * n / megabits);
        line.put(new Piece(Arrays.copyOf(buffer, n), System.nanoTime() + nanos));
      }
    } catch (IOException | InterruptedException e) {
      // the connection has ended
    }
  }

  private static void deliver(BlockingQueue<Piece> line, Socket to) {
    try (to) {
      while (true) {
        Piece next = line.take();
        TimeUnit.NANOSECONDS.sleep(next.dueNanos() - System.nanoTime());
        to.getOutputStream().write(next.bytes());
      }
    } catch (IOException | InterruptedException e) {
      // the connection has ended
    }
  }
}
