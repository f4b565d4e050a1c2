package io.skerry.testkit.sync;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import io.skerry.disk.DiskBackend;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.folder.FolderEndpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs the endpoint contract on local folders.
@ParameterizedClass
@EnumSource(FolderContractTest.Disk.class)
class FolderContractTest extends EndpointContract {
  enum Disk {
    LINUX,
    PORTABLE,
    MACOS,
    WINDOWS
  }

  @Parameter Disk disk = Disk.LINUX;
  @TempDir Path temp;

  @Override
  protected Endpoint newEndpoint() throws IOException {
    Path root =
        switch (disk) {
          case LINUX, PORTABLE -> Files.createDirectory(temp.resolve("folder"));
          case MACOS -> inMemory(Configuration.osX(), "unix");
          case WINDOWS -> inMemory(Configuration.windows(), "acl");
        };
    DiskBackend backend = disk == Disk.LINUX ? DiskBackend.LINUX : DiskBackend.PORTABLE;
    return FolderEndpoint.open(
        root, backend, _ -> SyncedFolder.stateOf(root), "test", notice -> {});
  }

  private static Path inMemory(Configuration system, String view) {
    Configuration withView = system.toBuilder().setAttributeViews("basic", view).build();
    return Jimfs.newFileSystem(withView).getPath("").toAbsolutePath();
  }
}
