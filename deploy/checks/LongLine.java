import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/// A long, wide line on loopback: `PORT MILLIS` prints a port of its own, and passes all on to the
/// given one with that round trip.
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
          pass(caller, server, oneWay);
          pass(server, caller, oneWay);
        } catch (IOException e) {
          caller.close();
        }
      }
    }
  }

  private static void pass(Socket from, Socket to, long nanos) throws IOException {
    to.setTcpNoDelay(true);
    BlockingQueue<Piece> line = new ArrayBlockingQueue<>(1_024);
    Thread out = Thread.ofPlatform().start(() -> deliver(line, to));
    Thread.ofPlatform()
        .start(
            () -> {
              take(from, line, nanos);
              out.interrupt();
            });
  }

  private static void take(Socket from, BlockingQueue<Piece> line, long nanos) {
    byte[] buffer = new byte[128 << 10];
    try {
      for (int n; (n = from.getInputStream().read(buffer)) > 0; ) {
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
