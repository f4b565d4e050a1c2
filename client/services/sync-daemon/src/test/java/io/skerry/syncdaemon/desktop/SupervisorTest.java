package io.skerry.syncdaemon.desktop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SupervisorTest {
  private final Path home;
  private final FakePrograms programs;

  SupervisorTest(@TempDir Path home) {
    this.home = home;
    programs = new FakePrograms(home);
  }

  private List<String> supervise(String script) throws Exception {
    programs.add("skerry", "echo $* $A >&2; " + script);
    Files.createFile(home.resolve(Supervisor.ARGUMENT_FILE));
    Supervisor.run(List.of(home.toString(), home + "/bin/skerry", "A=b=c"), Duration.ofMillis(1));
    return Files.readAllLines(home.resolve(DaemonLaunch.LOG));
  }

  @Test
  void restartsTheDaemonUntilItExitsNormally() throws Exception {
    assertEquals(
        List.of("sync daemon b=c", "sync daemon b=c"), supervise("! mkdir ran 2>/dev/null"));
  }

  @Test
  void endsOnceStartAtLoginIsDisabled() throws Exception {
    assertEquals(1, supervise("rm " + Supervisor.ARGUMENT_FILE + "; exit 1").size());
  }
}
