package io.skerry.proto.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SubprocessTest {
  private static Optional<String> shell(String script, Duration timeout) {
    return Subprocess.output(new ProcessBuilder("/bin/sh", "-c", script), timeout);
  }

  @Test
  void returnsOutputOnlyAfterSuccess() {
    Duration timeout = Duration.ofMinutes(1);
    assertEquals(Optional.of("a"), shell("cat; echo a; echo b >&2", timeout));
    assertEquals(Optional.empty(), shell("echo a; exit 1", timeout));
    assertEquals(Optional.empty(), Subprocess.output(new ProcessBuilder("/missing"), timeout));
  }

  @Test
  void killsAProgramThatHangs() throws Exception {
    assertEquals(Optional.empty(), shell("exec sleep 600", Duration.ofMillis(50)));
    for (ProcessHandle child : ProcessHandle.current().children().toList()) {
      child.onExit().get(1, TimeUnit.MINUTES);
    }
  }
}
