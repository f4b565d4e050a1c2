package io.skerry.testkit.sync;

import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.folder.FolderEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/// Runs the endpoint contract on a local folder.
class FolderContractTest extends EndpointContract {
  @TempDir Path root;

  @Override
  protected Endpoint newEndpoint() throws IOException {
    return FolderEndpoint.open(root, "test", notice -> {});
  }
}
