package io.skerry.sync.replica;

import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.testkit.sync.EndpointContract;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/// Runs the endpoint contract on an encrypted replica, whose endpoint is package-private.
class ReplicaContractTest extends EndpointContract {
  @TempDir Path root;
  private final List<AutoCloseable> resources = new ArrayList<>();

  @Override
  protected Endpoint newEndpoint() throws IOException {
    ReplicaDirectory directory = ReplicaDirectory.open(root, OfflineReplica.generateKey());
    RecordStore store = directory.openStore();
    resources.addAll(List.of(store, directory));
    return new ReplicaEndpoint(ReplicaTree.open(store), new EventQueue(store, Optional.empty()));
  }

  @AfterEach
  void closeStore() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }
}
