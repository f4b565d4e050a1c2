package io.skerry.syncdaemon.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.proto.types.OperatingSystem;
import io.skerry.syncdaemon.desktop.FakePrograms;
import io.skerry.syncdaemon.desktop.Notification;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AlertSenderTest {
  @ParameterizedTest
  @CsvSource({
    "'notifications: false', false",
    "'notifications: true', true",
    "'{}', true",
    "'[', true"
  })
  void configurationFileTurnsNotificationsOff(String yaml, boolean shown, @TempDir Path home)
      throws IOException {
    var programs = new FakePrograms(home);
    programs.add("notify-send", "");
    var user = programs.user(OperatingSystem.LINUX);
    Files.writeString(Files.createDirectories(user.configDirectory()).resolve("config.yaml"), yaml);
    var sender = new AlertSender(user, new Alerts(Set.of(), System::nanoTime));
    assertEquals(shown, sender.show(new Notification("title", "detail", "advice")));
    assertEquals(shown, programs.arguments("notify-send").contains("title"));
  }
}
