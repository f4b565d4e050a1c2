package io.skerry.syncdaemon.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.provision.PidFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Chooses between systemd and a detached process, with scripts in place of systemctl and skerry.
class DaemonControlTest {
  @TempDir Path home = Path.of("");

  private DaemonControl control(Path homeOfSystemd) throws IOException {
    script("skerry", "echo detached >$HOME/calls; exit 1");
    script(
        "systemctl",
        """
        pid=$HOME/.local/state/skerry/sync/daemon.pid
        case $2 in
          show-environment) echo HOME=%s ;;
          enable) echo $* >>$HOME/calls; cp $HOME/running.pid $pid ;;
          disable) echo $* >>$HOME/calls; rm $pid ;;
        esac
        """
            .formatted(homeOfSystemd));
    new PidFile(home.resolve("running.pid")).write(ProcessHandle.current().pid());
    var user =
        new ProcessEnvironment(
            Map.of("HOME", home.toString(), "PATH", home + "/bin:/usr/bin:/bin"), home, home);
    return new DaemonControl(user, Optional.of(home));
  }

  private void script(String name, String text) throws IOException {
    Path file = Files.createDirectories(home.resolve("bin")).resolve(name);
    Files.writeString(file, "#!/bin/sh\n" + text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void enablesAndDisablesTheUserUnit() throws IOException {
    DaemonControl control = control(home);
    assertEquals(DaemonControl.Started.SYSTEMD, control.start());
    assertTrue(control.stop().disabledUnit());
    assertEquals(
        List.of(
            "--user enable --now skerry-sync.service", "--user disable --now skerry-sync.service"),
        Files.readAllLines(home.resolve("calls")));
  }

  @Test
  void avoidsAUnitThatWouldRunOtherJobsAndReportsAFailedStart() throws IOException {
    DaemonControl control = control(Path.of("/home/other"));
    String failure = String.valueOf(assertThrows(IOException.class, control::start).getMessage());
    assertTrue(failure.contains("daemon.log"), failure);
    assertEquals(List.of("detached"), Files.readAllLines(home.resolve("calls")));
    assertFalse(control.isRunning());
  }
}
