package io.skerry.junit;

import io.skerry.client.Skerry;
import io.skerry.client.admin.NewS3Key;
import io.skerry.client.auth.IdentityFiles;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.s3.Gateway;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/// A real standalone server in a separate JVM, with free loopback ports and a temporary directory.
/// Both disappear when it is closed or this JVM ends. Thread-safe.
///
/// The server needs JDK 25 on Linux or macOS; the tests can run on Java 17. It has the users
/// [#USER], `bob` and `admin`, and the namespace `/demo`, in which every user may create entries.
/// Methods throw `UncheckedIOException` if the server cannot start or refuses a request.
public final class SkerryServer implements AutoCloseable {
  /// The ordinary user who owns `/demo`, and as whom [SkerryExtension] connects.
  public static final String USER = "alice";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// Another process can take a free port before the server has bound it.
  private static final int MAX_START_ATTEMPTS = 3;

  private static final AtomicInteger NAMES = new AtomicInteger();

  /// Guarded by the class.
  private static Optional<SkerryServer> shared = Optional.empty();

  private final ServerProcess process;
  private final List<String> servers;
  private final boolean isShared;

  private interface Call<T> {
    T call() throws IOException;
  }

  private SkerryServer(ServerProcess process, boolean isShared) {
    this.process = process;
    this.isShared = isShared;
    servers = new LocalClusterFile(process.clusterDirectory()).profile().servers();
  }

  /// Returns the server that all tests in this JVM share, and starts it on the first call. It runs
  /// until the JVM ends, so a cached Spring context can keep using it.
  public static synchronized SkerryServer shared() {
    if (shared.isEmpty()) {
      SkerryServer server = unchecked(() -> launch(true));
      Runtime.getRuntime().addShutdownHook(new Thread(server::stop, "skerry-test-server-stop"));
      shared = Optional.of(server);
    }
    return shared.get();
  }

  /// Starts another server, for tests that change the whole cluster. The caller must close it.
  public static SkerryServer start() {
    return unchecked(() -> launch(false));
  }

  private static SkerryServer launch(boolean isShared) throws IOException {
    for (int attempt = 1; ; attempt++) {
      ServerProcess process = new ServerProcess();
      boolean ready = false;
      try {
        if (process.start()) {
          SkerryServer server = new SkerryServer(process, isShared);
          try (Skerry owner = server.connect(USER)) {
            owner.files().setMode("/demo", 01777);
          }
          ready = true;
          return server;
        }
        if (attempt == MAX_START_ATTEMPTS) {
          throw process.failure("exited during startup");
        }
      } finally {
        if (!ready) {
          process.close();
        }
      }
    }
  }

  /// Returns the address of the metadata server, as host:port.
  public String address() {
    return servers.get(0);
  }

  /// Returns a user's identity directory, for [ClientConfig#ofIdentity]. Creates an ordinary user
  /// if none has this name.
  public synchronized Path identity(String user) {
    if (!user.matches("\\w[\\w.@-]*")) {
      throw new IllegalArgumentException("'" + user + "' is not a user name");
    }
    Path directory = process.clusterDirectory().resolve("identities").resolve(user);
    return Files.isDirectory(directory) ? directory : unchecked(() -> join(user, directory));
  }

  private Path join(String user, Path directory) throws IOException {
    JoinedIdentity identity;
    try (Skerry admin = connect("admin")) {
      if (admin.cluster().users().stream().noneMatch(it -> it.name().equals(user))) {
        admin.cluster().createUser(user, 0, List.of());
      }
      String token = admin.cluster().createJoinToken(Role.USER, user, "", "", Duration.ZERO);
      identity = JoinClient.join(token, List.of(), TIMEOUT);
    }
    IdentityFiles files = IdentityFiles.in(Files.createDirectory(directory));
    Files.writeString(files.certificate(), identity.certificateChain());
    Files.writeString(files.key(), identity.privateKey());
    Files.writeString(files.ca(), identity.ca());
    return directory;
  }

  /// Returns the client configuration of a user, who is created if necessary.
  public ClientConfig config(String user) {
    return unchecked(() -> ClientConfig.ofIdentity(identity(user), servers));
  }

  /// Returns a new client of a user, who is created if necessary. The caller must close it.
  public Skerry connect(String user) {
    return Skerry.connect(config(user));
  }

  /// Returns a new file system of a user, who is created if necessary. The caller must close it.
  public FileSystem newFileSystem(String user) {
    URI uri = URI.create("skerry://" + newName() + "/");
    Map<String, ?> settings = Map.of("client", config(user));
    return unchecked(() -> FileSystems.newFileSystem(uri, settings, Skerry.class.getClassLoader()));
  }

  /// Creates an empty directory of [#USER] in `/demo`, with mode 0755, and returns its path.
  public String newDirectory() {
    String path = "/demo/" + newName();
    return unchecked(() -> {
      try (Skerry client = connect(USER)) {
        client.files().createDirectories(path, 0755);
        return path;
      }
    });
  }

  /// Creates an empty bucket and an S3 key, both of [#USER].
  public S3Endpoint newBucket() {
    String directory = newDirectory();
    String bucket = newName();
    return unchecked(() -> {
      try (Skerry client = connect(USER)) {
        NewS3Key key =
            client.cluster().credentials().createS3Key("", "", Duration.ZERO, TokenScope.FULL);
        String uri = key.endpoint().orElseThrow(() -> process.failure("has no S3 gateway"));
        client.files().createSymbolicLink("/" + Gateway.NAMESPACE + "/" + bucket, directory);
        return new S3Endpoint(
            URI.create(uri),
            "us-east-1",
            key.accessKeyId(),
            key.secretAccessKey(),
            bucket,
            directory);
      }
    });
  }

  /// Stops the server and deletes its data. Has no effect on the shared server.
  @Override
  public void close() {
    if (!isShared) {
      stop();
    }
  }

  private void stop() {
    try {
      process.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  private static String newName() {
    return "test-" + NAMES.incrementAndGet();
  }

  private static <T> T unchecked(Call<T> call) {
    try {
      return call.call();
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }
}
