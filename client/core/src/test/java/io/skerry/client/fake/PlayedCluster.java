package io.skerry.client.fake;

import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.proto.types.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// One played metadata server with one file and three played storage nodes, and alice connected.
public final class PlayedCluster implements AutoCloseable {
  private final TestAuthority authority = new TestAuthority();
  private final PlayedFiles files = new PlayedFiles();
  private final PlayedSessions sessions;
  private final PlayedTasks tasks = new PlayedTasks();
  private final List<PlayedStorage> storages = new ArrayList<>();
  private final List<PlayedServer> servers = new ArrayList<>();
  private final ClientConfig config;
  private final Skerry skerry;

  public PlayedCluster() throws Exception {
    this(new PlayedSessions(20_000));
  }

  public PlayedCluster(PlayedSessions sessions) throws Exception {
    this.sessions = sessions;
    for (int node = 1; node <= 3; node++) {
      addStorage();
    }
    PlayedServer metadata =
        new PlayedServer(
            authority.identity(Role.METADATA, "m1").serverContext(), files, sessions, tasks);
    servers.add(metadata);
    config =
        ClientConfig.of(
                TestAuthority.CLUSTER,
                List.of(metadata.address()),
                authority.identity(Role.USER, "alice"))
            .withCallTimeout(Duration.ofSeconds(3))
            .withMemoryBytes(4 << 20);
    skerry = Skerry.connect(config);
  }

  /// One more storage node.
  public void addStorage() throws IOException {
    int node = storages.size() + 1;
    PlayedStorage storage = new PlayedStorage(node);
    String name = "s" + node;
    PlayedServer server =
        new PlayedServer(authority.identity(Role.STORAGE, name).serverContext(), storage);
    files.addNode(node, name, server.address());
    storages.add(storage);
    servers.add(node - 1, server);
  }

  /// How alice connects.
  public ClientConfig config() {
    return config;
  }

  public Skerry skerry() {
    return skerry;
  }

  public PlayedFiles files() {
    return files;
  }

  public PlayedSessions sessions() {
    return sessions;
  }

  public PlayedTasks tasks() {
    return tasks;
  }

  public List<PlayedStorage> storages() {
    return storages;
  }

  /// The storage nodes in their order, then the metadata server.
  public List<PlayedServer> servers() {
    return servers;
  }

  @Override
  public void close() {
    skerry.close();
    servers.forEach(PlayedServer::close);
  }
}
