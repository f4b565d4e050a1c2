package io.skerry.client.fake;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.proto.types.Role;
import io.skerry.transport.auth.TlsContexts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A fake metadata server that holds one file, three fake storage nodes, and a client connected as
/// the user alice.
public final class FakeCluster implements AutoCloseable {
  private static boolean warm;

  private final TestAuthority ca = new TestAuthority();
  private final FakeFiles files = new FakeFiles();
  private final FakeSessions sessions;
  private final FakeTasks tasks = new FakeTasks();
  private final List<FakeStorage> storages = new ArrayList<>();
  private final List<FakeServer> servers = new ArrayList<>();
  private final ClientConfig config;
  private final Skerry skerry;

  public FakeCluster() throws Exception {
    this(new FakeSessions(20_000));
  }

  public FakeCluster(FakeSessions sessions) throws Exception {
    this(sessions, Duration.ofSeconds(3));
    warmUp();
  }

  private FakeCluster(FakeSessions sessions, Duration callTimeout) throws Exception {
    this.sessions = sessions;
    for (int node = 1; node <= 3; node++) {
      addStorage();
    }
    FakeServer metadata =
        new FakeServer(
            TlsContexts.server(ca.identity(Role.METADATA, "m1")), files, sessions, tasks);
    servers.add(metadata);
    config =
        ClientConfig.of(
                TestAuthority.CLUSTER, List.of(metadata.address()), ca.identity(Role.USER, "alice"))
            .withCallTimeout(callTimeout)
            .withMemoryBytes(4 << 20);
    // The tests of workers need the plain connection that a worker has.
    skerry = Skerry.connect(config.withoutFollowingMirrors());
  }

  /// The first calls of a JVM load TLS and gRPC, which can take longer than the tests' timeout.
  private static synchronized void warmUp() throws Exception {
    if (!warm) {
      try (FakeCluster cluster = new FakeCluster(new FakeSessions(20_000), Duration.ofMinutes(1));
          FileWriter writer =
              cluster.skerry.files().create("/demo/file", CreateOptions.defaults())) {
        writer.write(new byte[100]);
      }
      warm = true;
    }
  }

  public void addStorage() throws IOException {
    int node = storages.size() + 1;
    FakeStorage storage = new FakeStorage(node);
    String name = "s" + node;
    FakeServer server =
        new FakeServer(TlsContexts.server(ca.identity(Role.STORAGE, name)), storage);
    files.addNode(node, name, server.address());
    storages.add(storage);
    servers.add(node - 1, server);
  }

  public ClientConfig config() {
    return config;
  }

  public Skerry skerry() {
    return skerry;
  }

  public FakeFiles files() {
    return files;
  }

  public FakeSessions sessions() {
    return sessions;
  }

  public FakeTasks tasks() {
    return tasks;
  }

  public List<FakeStorage> storages() {
    return storages;
  }

  /// Returns the storage servers in node order, followed by the metadata server.
  public List<FakeServer> servers() {
    return servers;
  }

  @Override
  public void close() {
    skerry.close();
    servers.forEach(FakeServer::close);
  }
}
