package io.skerry.syncdaemon.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JobLogTest {
  @Test
  void followerSeesEachLineOnceWhileTheLogStaysBounded(@TempDir Path dir) throws IOException {
    JobLog log = new JobStore(dir).log("a");
    Files.createDirectory(dir.resolve("run"));
    JobLog.Cursor cursor = new JobLog.Cursor(log);
    List<Integer> seen = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      log.append("info", i + " forged\nline é" + "x".repeat(JobLog.FILE_BYTES / 10));
      if (i % 3 == 2) {
        cursor.next().forEach(line -> seen.add(Integer.valueOf(line.split(" ", 4)[2])));
      }
    }
    assertEquals(IntStream.range(0, 60).boxed().toList(), seen);
    assertEquals(20, new JobLog.Cursor(log).next().size());
    Files.writeString(log.current(), "half", StandardOpenOption.APPEND);
    assertEquals(List.of(), cursor.next());
    Files.writeString(log.current(), " a line\n", StandardOpenOption.APPEND);
    assertEquals(List.of("half a line"), cursor.next());
  }
}
