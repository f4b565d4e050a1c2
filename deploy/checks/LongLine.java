import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/// A long line on loopback: `PORT MILLIS MEGABITS` prints a port of its own, and passes all on to
/// the given one with that round trip. Each connection's answers get that rate, unless it is 0.
final class LongLine {
  private record Piece(byte[] bytes, long dueNanos) {}

  private LongLine() {}

  public static void main(String[] args) throws IOException {
    InetAddress here = InetAddress.getLoopbackAddress();
    long oneWay = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(args[1])) / 2;
    try (ServerSocket port = new ServerSocket(0, 0, here)) {
      System.out.println(port.getLocalPort());
      while (true) {
        Socket caller = port.accept();
        try {
          Socket server = new Socket(here, Integer.parseInt(args[0]));
          pass(caller, server, oneWay, 0);
          pass(server, caller, oneWay, Long.parseLong(args[2]));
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
