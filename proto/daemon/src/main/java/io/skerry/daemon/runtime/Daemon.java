package io.skerry.daemon.runtime;

import io.skerry.daemon.config.ConfigException;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Release;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;
import org.slf4j.spi.LoggingEventBuilder;

/// Process-wide setup, signal handling and exit codes for the `main` method of a server.
public final class Daemon {
  private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

  private Daemon() {}

  /// A running server that must register with the cluster.
  public interface Server extends AutoCloseable {
    /// Waits until the cluster has accepted the server.
    ///
    /// @throws StartRefusedException if the cluster rejects it
    void awaitReady() throws StartRefusedException;

    @Override
    void close();
  }

  /// Starts a server from its configuration file.
  public interface Starter {
    void start(Path config) throws StartRefusedException, InterruptedException;
  }

  /// Sends `java.util.logging` records (gRPC) and uncaught exceptions to the log.
  public static void prepareProcess() {
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    ResourceExhaustion.haltOnThreadExhaustion(
        (_, failure) -> LOG.error("uncaught exception", failure));
  }

  /// Parses `--config FILE`, runs `starter` and blocks until the process exits. The exit code is 1
  /// if the server cannot start and 2 for invalid arguments.
  public static void run(Role role, String[] arguments, Starter starter)
      throws InterruptedException {
    if (arguments.length != 2 || !arguments[0].equals("--config")) {
      halt(2, "usage: " + ShellCommand.of("skerry server %s --config FILE", role.label()));
    }
    prepareProcess();
    LOG.atInfo()
        .addKeyValue("version", Release.version())
        .addKeyValue("formatLevel", FormatLevel.supported())
        .log("starting");
    try {
      starter.start(Path.of(arguments[1]));
    } catch (StartRefusedException | IllegalArgumentException e) {
      fail(role, describe(e));
    }
    Thread.currentThread().join();
  }

  /// Logs the components of public records in one line, with keys such as `machine.cores`.
  public static void logResources(Role role, Record... records) {
    LoggingEventBuilder event = LOG.atInfo().addKeyValue("role", role.label());
    for (Record values : records) {
      String prefix = values.getClass().getSimpleName().toLowerCase(Locale.ROOT) + '.';
      for (RecordComponent component : values.getClass().getRecordComponents()) {
        try {
          event =
              event.addKeyValue(
                  prefix + component.getName(), component.getAccessor().invoke(values));
        } catch (ReflectiveOperationException e) {
          throw new IllegalStateException("cannot read " + component, e);
        }
      }
    }
    event.log("resources");
  }

  /// Makes SIGTERM close the server and exit with 0, then waits until the server is ready.
  ///
  /// @throws StartRefusedException if the cluster rejects the server, which is then closed
  public static void serve(Server server) throws StartRefusedException {
    Runnable stop =
        () -> {
          server.close();
          Runtime.getRuntime().halt(0); // the JVM would exit with 143
        };
    Thread hook = new Thread(stop, "stop");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      server.awaitReady();
    } catch (StartRefusedException e) {
      Runtime.getRuntime().removeShutdownHook(hook);
      server.close();
      throw e;
    }
  }

  /// Returns the one line that says why a server stops, which ends with a code if it is a refusal.
  public static String describe(Throwable failure) {
    if (failure instanceof StartRefusedException refusal) {
      return refusal.line();
    }
    String line =
        String.valueOf(failure.getMessage()).lines().findFirst().orElse(failure.toString());
    return failure instanceof ConfigException ? RefusalCode.CONFIGURATION_INVALID.tag(line) : line;
  }

  /// Prints one line to standard error and exits with 1, without running shutdown hooks.
  public static void fail(Role role, String reason) {
    halt(1, "skerry " + role.label() + ": " + reason.replace('\n', ' '));
  }

  private static void halt(int code, String line) {
    printAndClose(FileDescriptor.err, line);
    Runtime.getRuntime().halt(code);
  }

  /// Prints the final text of a standard stream in UTF-8, followed by a line break.
  public static void printAndClose(FileDescriptor stream, String text) {
    try (var out = new PrintStream(new FileOutputStream(stream), true, StandardCharsets.UTF_8)) {
      out.println(text);
    }
  }
}
