package io.skerry.metadata.server;

import io.skerry.daemon.config.ConfigException;
import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.Daemon;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.raft.NodeTuning;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.ObjectMapper;

/// Entry point of the metadata server. `--config FILE` runs a server until SIGTERM. The subcommands
/// are offline tools that create or restore a cluster, simulate a topology change, build a backup
/// from stopped servers after quorum loss, and issue a certificate.
///
/// Exits with 0 on success, 1 on failure and 2 on a usage error. Errors are printed as one line on
/// standard error.
public final class Main {
  private static final Logger LOG = LoggerFactory.getLogger(Main.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);
  private static final String ERROR_PREFIX = "skerry metadata: ";
  private static final String USAGE =
      "usage: --config FILE | init --spec FILE | simulate --spec FILE | recover FILE KEY DATA..."
          + " | issue-cert ROLE NAME DIR KEY DATA | describe-backup SOURCE | restore SPEC SOURCE";

  private Main() {}

  public static void main(String[] args) {
    NodeTuning.prepareProcess();
    Daemon.prepareProcess();
    System.exit(run(args));
  }

  private static int run(String[] args) {
    boolean serving = args.length == 2 && args[0].equals("--config");
    String prefix = serving ? ERROR_PREFIX : "";
    if (!serving) {
      // Discards the log, so that the caller of an offline tool reads only its result.
      System.setOut(
          new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    }
    try {
      if (serving) {
        return serve(Path.of(args[1]));
      }
      if (args.length == 3 && args[0].equals("init") && args[1].equals("--spec")) {
        return init(Path.of(args[2]));
      }
      if (args.length == 2 && args[0].equals("describe-backup")) {
        return print(List.of(StoreRestore.describe(StoreRestoreSpec.read(Path.of(args[1])))));
      }
      if (args.length == 3 && args[0].equals("restore")) {
        StoreRestoreSpec source = StoreRestoreSpec.read(Path.of(args[2]));
        return print(
            StoreRestore.run(source, InitSpec.read(Path.of(args[1])), InstantSource.system()));
      }
      if (args.length == 3 && args[0].equals("simulate") && args[1].equals("--spec")) {
        return print(SimulationTool.lines(Path.of(args[2])));
      }
      if (args.length > 3 && args[0].equals("recover")) {
        List<Path> data = Stream.of(args).skip(3).map(Path::of).toList();
        return print(
            QuorumLossRecovery.run(
                Path.of(args[1]), Path.of(args[2]), data, InstantSource.system()));
      }
      if (args.length == 6 && args[0].equals("issue-cert")) {
        new OfflineCertificateIssuer(args[1], args[2], Path.of(args[3]))
            .run(Path.of(args[4]), Path.of(args[5]), InstantSource.system());
        return 0;
      }
      Daemon.printAndClose(FileDescriptor.err, USAGE);
      return 2;
    } catch (StartRefusedException | ConfigException e) {
      LOG.atDebug().setCause(e).log("start refused");
      Daemon.printAndClose(FileDescriptor.err, prefix + Daemon.describe(e));
      return 1;
    } catch (RuntimeException e) {
      LOG.atError().setCause(e).log("start failed");
      Daemon.printAndClose(FileDescriptor.err, prefix + e);
      return 1;
    }
  }

  /// Prints the result of an offline tool and returns its exit code.
  private static int print(List<String> lines) {
    if (!lines.isEmpty()) {
      Daemon.printAndClose(FileDescriptor.out, String.join("\n", lines));
    }
    return 0;
  }

  /// Runs `init --spec FILE` in the current process.
  ///
  /// @return the name of the cluster
  /// @throws IOException with a one-line user-facing message, on failure
  public static String createCluster(Path spec) throws IOException {
    try {
      return createOrRestore(spec).cluster();
    } catch (StartRefusedException e) {
      throw new IOException(e.line(), e);
    }
  }

  /// Runs [QuorumLossRecovery] in the current process and writes the resulting backup to `file`.
  ///
  /// @return a report of the replica that each group was recovered from
  /// @throws IOException with a one-line user-facing message, on failure
  public static List<String> recoverFromQuorumLoss(Path file, Path masterKey, List<Path> data)
      throws IOException {
    try {
      return QuorumLossRecovery.run(file, masterKey, data, InstantSource.system());
    } catch (StartRefusedException e) {
      throw new IOException(e.line(), e);
    }
  }

  private static ClusterInit.Result createOrRestore(Path spec) throws StartRefusedException {
    InitSpec parsed = InitSpec.read(spec);
    InstantSource clock = InstantSource.system();
    return parsed.backup().isPresent()
        ? new ClusterRestore(clock, parsed).run(parsed.backup().get())
        : new ClusterInit(clock).run(parsed);
  }

  private static int init(Path spec) throws StartRefusedException {
    ClusterInit.Result result = createOrRestore(spec);
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("cluster", result.cluster());
    line.put("incarnation", result.incarnation());
    Daemon.printAndClose(FileDescriptor.out, new ObjectMapper().writeValueAsString(line));
    return 0;
  }

  private static int serve(Path file) throws StartRefusedException {
    MetadataConfig config = MetadataConfig.read(file);
    CountDownLatch stop = new CountDownLatch(1);
    CountDownLatch stopped = new CountDownLatch(1);
    AtomicInteger exitCode = new AtomicInteger();
    MetadataServer server =
        MetadataServer.start(
            config,
            InstantSource.system(),
            failure -> {
              LOG.atError().setCause(failure).log("fatal error");
              if (exitCode.getAndSet(1) == 0) {
                Daemon.printAndClose(FileDescriptor.err, ERROR_PREFIX + Daemon.describe(failure));
                haltIfStuck();
              }
              stop.countDown();
            });
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  stop.countDown();
                  await(stopped);
                },
                "shutdown"));
    LOG.atInfo()
        .addKeyValue("node", config.node())
        .addKeyValue("cluster", config.cluster())
        .addKeyValue("address", config.advertise())
        .log("ready");
    await(stop);
    LOG.atInfo().addKeyValue("node", config.node()).log("stopping");
    server.close();
    stopped.countDown();
    return exitCode.get();
  }

  /// Halts the JVM if shutdown hangs after a fatal error.
  private static void haltIfStuck() {
    Thread.ofPlatform()
        .daemon()
        .name("halt")
        .start(() -> {
          LockSupport.parkNanos(CLOSE_TIMEOUT.toNanos());
          Runtime.getRuntime().halt(1);
        });
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
