package io.skerry.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// A standalone server in its own JVM and temporary directory. Thread-safe.
///
/// A shell supervises the server. When its standard input ends, it kills the server and deletes the
/// directory, so it also cleans up after this JVM has been killed.
final class ServerProcess implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(SkerryServer.class.getName());
  private static final String SERVER_JAR = "skerry-test-server/server.jar";
  private static final String MAIN_CLASS = "io.skerry.standalone.Main";
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final long POLL_MILLIS = 20;
  private static final int MAX_LOG_LINES = 30;

  /// Waits for one line before it starts the server. The shell closes its own output, so that the
  /// output ends when the server exits.
  private static final String SUPERVISOR =
      """
      trap : HUP INT TERM
      directory=$1
      shift
      if read -r _ && cd "$directory"; then
        "$@" </dev/null &
        exec >/dev/null 2>&1
        read -r _
        kill -9 $!
        wait
      fi
      rm -rf "$directory"
      """;

  /// The server lives too briefly for the optimizing compiler to pay off.
  private static final List<String> OPTIONS =
      List.of(
          "-Xms128m",
          "-Xmx768m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:-UsePerfData",
          "-XX:+ExitOnOutOfMemoryError",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Dio.netty.jfr.enabled=false",
          "-Dio.netty.leakDetection.level=disabled",
          "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true");

  private final Path directory;
  private final Process supervisor;
  private final Thread reader = new Thread(this::readOutput, "skerry-test-server-log");

  /// Guarded by itself.
  private final Deque<String> log = new ArrayDeque<>();

  /// Starts the supervisor, which owns the directory before it exists.
  ServerProcess() throws IOException {
    if (!Files.isExecutable(Path.of("/bin/sh"))) {
      throw new IOException(
          "The Skerry test server needs Linux or macOS. On Windows, run the tests in WSL.");
    }
    directory =
        Path.of(System.getProperty("java.io.tmpdir"), "skerry-junit-" + UUID.randomUUID())
            .toAbsolutePath();
    List<String> command = new ArrayList<>();
    // A new session survives a signal to the process group of the build.
    List.of("/usr/bin/setsid", "/bin/setsid").stream()
        .filter(it -> Files.isExecutable(Path.of(it)))
        .findFirst()
        .ifPresent(command::add);
    command.addAll(List.of("/bin/sh", "-c", SUPERVISOR, "skerry-junit", directory.toString()));
    command.add(ServerJava.find().toString());
    command.addAll(OPTIONS);
    command.addAll(List.of("-Djava.io.tmpdir=" + directory, "-Duser.home=" + directory));
    command.addAll(
        List.of("-cp", classPath(), MAIN_CLASS, "--dir", "cluster", "--port", "0", "--demo"));
    // The server and its keys end with the tests, whose S3 clients then need no trust store.
    command.add("--no-loopback-tls");
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    // Nothing may lead the server to the user's own configuration, credentials or JVM agents.
    builder.environment().keySet().retainAll(List.of("PATH", "LD_LIBRARY_PATH"));
    builder.environment().put("HOME", directory.toString());
    builder.environment().put("LC_ALL", "C.UTF-8");
    supervisor = builder.start();
    reader.setDaemon(true);
  }

  /// Within Skerry's own build, the server is on the class path instead of in a nested jar.
  private static String classPath() throws IOException {
    ClassLoader loader = ServerProcess.class.getClassLoader();
    if (loader.getResource(SERVER_JAR) != null) {
      return "server.jar";
    }
    if (loader.getResource(MAIN_CLASS.replace('.', '/') + ".class") != null) {
      return System.getProperty("java.class.path");
    }
    throw new IOException(
        "The Skerry test server is missing. Do not exclude io.skerry:skerry-test-server from the"
            + " dependencies of skerry-junit.");
  }

  /// Starts the server and waits until it is ready.
  ///
  /// @return false if it has exited
  boolean start() throws IOException {
    Files.createDirectory(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    try (InputStream jar = ServerProcess.class.getClassLoader().getResourceAsStream(SERVER_JAR)) {
      if (jar != null) {
        Files.copy(jar, directory.resolve("server.jar"));
      }
    }
    reader.start();
    supervisor.getOutputStream().write('\n');
    supervisor.getOutputStream().flush();
    long start = System.nanoTime();
    while (reader.isAlive() && !Files.exists(clusterDirectory().resolve("standalone.ready"))) {
      if (System.nanoTime() - start > START_TIMEOUT.toNanos()) {
        throw failure("was not ready after " + START_TIMEOUT.toSeconds() + " s");
      }
      try {
        reader.join(POLL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while the Skerry test server was starting");
      }
    }
    return reader.isAlive();
  }

  Path clusterDirectory() {
    return directory.resolve("cluster");
  }

  /// Returns an exception that includes the end of the server's log.
  IOException failure(String what) {
    synchronized (log) {
      return new IOException("The Skerry test server " + what + ":\n" + String.join("\n", log));
    }
  }

  private void readOutput() {
    try (BufferedReader output = supervisor.inputReader(UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        LOG.log(System.Logger.Level.DEBUG, line);
        synchronized (log) {
          log.add(line);
          if (log.size() > MAX_LOG_LINES) {
            log.remove();
          }
        }
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "the server's output has ended", e);
    }
  }

  @Override
  public void close() throws IOException {
    supervisor.getOutputStream().close();
    try {
      if (!supervisor.waitFor(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw failure("did not stop within " + STOP_TIMEOUT.toSeconds() + " s");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the supervisor finishes by itself
    }
  }
}
