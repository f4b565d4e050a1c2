import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.security.MessageDigest;
import java.security.Provider;
import java.security.Security;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Compares candidates for the ciphertext digest (ADR 0037), in MB per second of thread CPU time.
/// With the distribution in `$D`, and `-XX:TieredStopAtLevel=1` to measure without C2:
///
///     java --enable-native-access=ALL-UNNAMED \
///         -cp "$D/lib/cli/*:$D/lib/metadata/*" DigestBench.java
@SuppressWarnings("DefaultPackage") // launched from source
public final class DigestBench {
  private static final int BLOCK_BYTES = 65_552;
  private static final int BLOCKS = 128;
  private static final int WARM_UP_ROUNDS = 12;
  private static final int ROUNDS = 9;

  private DigestBench() {}

  public static void main(String[] arguments) throws Exception {
    Provider corretto =
        provider("com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider");
    Provider bouncyCastle = provider("org.bouncycastle.jce.provider.BouncyCastleProvider");
    List<MessageDigest> digests = new ArrayList<>();
    for (Provider provider : List.of(Security.getProvider("SUN"), corretto)) {
      for (String name : List.of("SHA-256", "SHA-512", "SHA-512/256")) {
        if (provider.getService("MessageDigest", name) != null) {
          digests.add(MessageDigest.getInstance(name, provider));
        }
      }
    }
    digests.add(MessageDigest.getInstance("BLAKE2B-256", bouncyCastle));
    digests.add(MessageDigest.getInstance("BLAKE3-256", bouncyCastle));

    double[][] rates = new double[digests.size()][ROUNDS];
    for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      for (int i = 0; i < digests.size(); i++) {
        rates[i][Math.max(0, round)] = measure(digests.get(i));
      }
    }
    for (int i = 0; i < digests.size(); i++) {
      Arrays.sort(rates[i]);
      System.out.printf(
          "%-12s %-30s %4.0f (%.0f-%.0f)%n",
          digests.get(i).getAlgorithm(),
          digests.get(i).getProvider().getName(),
          rates[i][ROUNDS / 2],
          rates[i][0],
          rates[i][ROUNDS - 1]);
    }
  }

  private static Provider provider(String className) throws ReflectiveOperationException {
    return Class.forName(className).asSubclass(Provider.class).getConstructor().newInstance();
  }

  private static double measure(MessageDigest digest) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    byte[] block = new byte[BLOCK_BYTES];
    long start = threads.getCurrentThreadCpuTime();
    for (int i = 0; i < BLOCKS; i++) {
      block[0] = digest.digest(block)[0];
    }
    return 1e3 * BLOCKS * BLOCK_BYTES / (threads.getCurrentThreadCpuTime() - start);
  }
}
