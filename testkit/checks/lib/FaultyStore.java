import io.skerry.testkit.store.StoreProxy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/// Runs a [StoreProxy] in front of the given port and prints its endpoint. Then sets each fault
/// that is named on standard input, and prints the PUTs and the bytes up and down so far.
@SuppressWarnings("DefaultPackage") // launched from source
public final class FaultyStore {
  private FaultyStore() {}

  public static void main(String[] arguments) throws IOException {
    try (StoreProxy proxy = new StoreProxy(Integer.parseInt(arguments[0]));
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      System.out.println(proxy.endpoint());
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        proxy.setFault(StoreProxy.Fault.valueOf(line));
        StoreProxy.Counts counts = proxy.counts();
        System.out.println(
            counts.puts() + " " + counts.uploadedBytes() + " " + counts.downloadedBytes());
      }
    }
  }
}
