package io.skerry.sync.internal.folder;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.disk.DiskBackend;
import io.skerry.sync.SyncReport;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The scenarios between the portable backend and the Linux one.
class MixedPairTest extends FolderPairScenarios {
  @Override
  DiskBackend localBackend() {
    return DiskBackend.PORTABLE;
  }

  @Test
  void aFolderCanChangeItsBackend() throws Exception {
    for (DiskBackend backend : List.of(DiskBackend.LINUX, DiskBackend.PORTABLE)) {
      local.close();
      local = new TestFolder(local.root, backend);
      local.write("g", backend.name());
      SyncReport report = sync();
      assertEquals(List.of(), report.problems());
      assertEquals(1, report.uploaded().changes() + report.downloaded().changes());
      assertEquals(backend.name(), remote.read("g"));
    }
  }
}
