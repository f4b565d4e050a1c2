import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;

/// Writes and reads a file through the library, and attributes the CPU time of this process and of
/// the storage nodes with async-profiler.
///
/// Arguments: `IDENTITY_DIR SERVER SITE AGENT OUTPUT_DIR MIB ROUNDS STORAGE_PID...`. Used by
/// stream-profile.
@SuppressWarnings("DefaultPackage") // launched from source
final class StreamProfile {
  private static final int SAMPLES_PER_SECOND = 1_000;

  /// A sample belongs to the first category whose pattern occurs in its stack.
  private static final List<Category> CATEGORIES =
      List.of(
          new Category("JIT compiler", "CompileBroker|CompilerThre"),
          new Category("Garbage collector", "^.(GC Thread|G1 |VM Thread)"),
          new Category("Digest", "ParallelHasher|CiphertextDigest"),
          new Category("Cipher", "ChunkCipher"),
          new Category("Compression attempts", "Zstandard|ZSTD_"),
          new Category("Checksums", "CRC32C"),
          new Category("Kernel: disk", "(rocksdb|storage/store).*_\\[k]"),
          new Category("RocksDB", "rocksdb"),
          new Category("TLS", "tcnative"),
          new Category("Kernel: TCP", "(Socket\\.(recv|send)|FileDescriptor\\.write).*_\\[k]"),
          new Category("Kernel: scheduling and memory", "_\\[k]"),
          new Category("Copies in Java", "arraycopy|copyMemory"),
          new Category("gRPC, Netty and the rest", ""));

  private final String agent;
  private final Path output;
  private final List<String> storage;
  private final byte[] buffer = new byte[1 << 20];
  private final int mib;
  private final Map<String, Map<String, Long>> samplesByColumn = new LinkedHashMap<>();

  private record Category(String name, Pattern pattern) {
    Category(String name, String pattern) {
      this(name, Pattern.compile(pattern));
    }
  }

  private interface Work {
    void run() throws IOException;
  }

  private StreamProfile(List<String> arguments) {
    agent = arguments.get(3);
    output = Path.of(arguments.get(4));
    mib = Integer.parseInt(arguments.get(5));
    storage = arguments.subList(7, arguments.size());
    new Random(1).nextBytes(buffer);
  }

  public static void main(String[] arguments) throws Exception {
    ClientConfig config = ClientConfig.ofIdentity(Path.of(arguments[0]), List.of(arguments[1]));
    try (Skerry skerry = Skerry.connect(config.withSite(arguments[2]))) {
      new StreamProfile(List.of(arguments)).run(skerry, Integer.parseInt(arguments[6]));
    }
  }

  private void run(Skerry skerry, int rounds) throws Exception {
    for (int round = 0; round < 2 * rounds; round++) {
      String path = "/demo/" + round;
      boolean warm = round >= rounds;
      double writeRate = measure("Write", warm, () -> write(skerry, path));
      Files.writeString(Path.of("/proc/sys/vm/drop_caches"), "1");
      double readRate = measure("Read", warm, () -> read(skerry, path));
      System.out.printf(
          "%s: write %.0f MB/s, read %.0f MB/s%n",
          warm ? "profiled" : "warm-up", writeRate, readRate);
    }
    print(rounds * mib / 1024.0);
  }

  private void write(Skerry skerry, String path) throws IOException {
    try (FileWriter writer = skerry.files().create(path, CreateOptions.defaults())) {
      for (int i = 0; i < mib; i++) {
        writer.write(buffer);
      }
    }
  }

  private void read(Skerry skerry, String path) throws IOException {
    try (FileReader reader = skerry.files().open(path);
        InputStream stream = reader.stream(0)) {
      for (int i = 0; i < mib; i++) {
        if (stream.readNBytes(buffer, 0, buffer.length) != buffer.length) {
          throw new IOException(path + " is too short");
        }
      }
    }
  }

  /// Returns the rate in MB/s.
  private double measure(String workload, boolean profiled, Work work) throws Exception {
    List<String> processes = new ArrayList<>();
    if (profiled) {
      processes.add(Long.toString(ProcessHandle.current().pid()));
      processes.addAll(storage);
    }
    for (String pid : processes) {
      command(pid, "start,event=cpu-clock,interval=1ms,threads");
    }
    long start = System.nanoTime();
    work.run();
    double rate = 1e3 * mib * buffer.length / (System.nanoTime() - start);
    for (String pid : processes) {
      Path stacks = Files.createTempFile(output, workload + "-" + pid + "-", ".collapsed");
      command(pid, "stop,collapsed,threads,file=" + stacks);
      count(workload + (storage.contains(pid) ? ", storage" : ", client"), stacks);
    }
    return rate;
  }

  private void command(String pid, String options) throws Exception {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process process =
        new ProcessBuilder(jcmd, pid, "JVMTI.agent_load", agent, '"' + options + '"').start();
    String response = process.inputReader().readAllAsString();
    if (process.waitFor() != 0 || !response.contains("return code: 0")) {
      throw new IOException("the profiler failed in process " + response);
    }
  }

  private void count(String column, Path stacks) throws IOException {
    Map<String, Long> samples = samplesByColumn.computeIfAbsent(column, _ -> new LinkedHashMap<>());
    for (String line : Files.readAllLines(stacks)) {
      if (line.contains("StreamProfile.command") || line.contains("StreamProfile.count")) {
        continue;
      }
      long count = Long.parseLong(line.substring(line.lastIndexOf(' ') + 1));
      Category category =
          CATEGORIES.stream()
              .filter(it -> it.pattern().matcher(line).find())
              .findFirst()
              .orElseThrow();
      samples.merge(category.name(), count, Long::sum);
      samples.merge("Total", count, Long::sum);
    }
  }

  private void print(double gib) {
    System.out.println(
        "| CPU seconds per GiB | " + String.join(" | ", samplesByColumn.keySet()) + " |");
    System.out.println("|---".repeat(samplesByColumn.size() + 1) + "|");
    CATEGORIES.forEach(category -> printRow(category.name(), gib));
    printRow("Total", gib);
  }

  private void printRow(String name, double gib) {
    System.out.print("| " + name + " |");
    for (Map<String, Long> samples : samplesByColumn.values()) {
      System.out.printf(" %.2f |", samples.getOrDefault(name, 0L) / gib / SAMPLES_PER_SECOND);
    }
    System.out.println();
  }
}
