package io.skerry.fuse.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.proto.types.PosixId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessGroupsTest {
  private static final String NO_CAPABILITIES = "0000000000000000";

  private final Path proc;
  private final ProcessGroups groups;
  private long nanos;

  ProcessGroupsTest(@TempDir Path proc) {
    this.proc = proc;
    this.groups = new ProcessGroups(proc, () -> nanos);
  }

  @Test
  void readsGroupsFromProcStatus() throws IOException {
    writeGroups(1, "4 27 4294967294 1000", NO_CAPABILITIES);
    writeGroups(2, "", NO_CAPABILITIES);
    assertEquals(List.of(4, 27, PosixId.MAX, 1000), groups.of(1, 5, 5));
    assertEquals(List.of(), groups.of(2, 5, 5));
  }

  @Test
  void processNameCannotInjectGroups() throws IOException {
    writeStatus(1, "Name:\t\rGroups: 27\nGroups:\t4 \n");
    assertEquals(List.of(4), groups.of(1, 5, 5));
  }

  @Test
  void exitedProcessHasNoGroups() {
    assertEquals(List.of(), groups.of(0, 5, 5));
    assertEquals(List.of(), groups.of(Integer.MAX_VALUE, 5, 5));
  }

  @ParameterizedTest
  @CsvSource({"1,5,5,9,4", "1,5,5,10,27", "1025,5,5,0,27", "1,6,5,0,27", "1,5,6,0,27"})
  void groupsAreCachedBrieflyPerThreadAndCredentials(
      int thread, int uid, int gid, int millis, int expected) throws IOException {
    writeGroups(1, "4", NO_CAPABILITIES);
    assertEquals(List.of(4), groups.of(1, 5, 5));

    writeGroups(thread, "27", NO_CAPABILITIES);
    nanos += TimeUnit.MILLISECONDS.toNanos(millis);
    assertEquals(List.of(expected), groups.of(thread, uid, gid));
  }

  @Test
  void processWithCapSetgidIsNotCached() throws IOException {
    for (int group : List.of(4, 27)) {
      writeGroups(1, String.valueOf(group), "0000000000000040");
      assertEquals(List.of(group), groups.of(1, 5, 5));
    }
  }

  private void writeGroups(int thread, String gids, String capabilities) throws IOException {
    writeStatus(thread, "Name:\tsh\nGroups:\t" + gids + " \nCapPrm:\t" + capabilities + "\n");
  }

  private void writeStatus(int thread, String status) throws IOException {
    Path dir = Files.createDirectories(proc.resolve(String.valueOf(thread)));
    Files.writeString(dir.resolve("status"), status);
  }
}
