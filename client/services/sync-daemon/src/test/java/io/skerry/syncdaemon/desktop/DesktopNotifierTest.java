package io.skerry.syncdaemon.desktop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.OperatingSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Passes a hostile file name to the notifier of each system.
class DesktopNotifierTest {
  private static final String NAME = "-x\n<b>&\\074'\" & (do shell script \"id\") $(calc)";
  private static final String SHOWN = NAME.replace('\n', '?') + "\nRun: x";

  private final FakePrograms programs;

  DesktopNotifierTest(@TempDir Path home) {
    programs = new FakePrograms(home);
  }

  private boolean show(OperatingSystem system) {
    return new DesktopNotifier(programs.user(system)).show(new Notification("T", NAME, "Run: x"));
  }

  @ParameterizedTest
  @EnumSource(OperatingSystem.class)
  void showsNothingWithoutANotifier(OperatingSystem system) {
    assertFalse(show(system));
  }

  @Test
  void notifySendGetsNeitherOptionsNorMarkupNorEscapes() throws IOException {
    programs.add("gdbus", "");
    programs.add("notify-send", "");
    assertTrue(show(OperatingSystem.LINUX));
    assertEquals(
        List.of(
            "--app-name=Skerry",
            "--",
            "T",
            "-x?&lt;b&gt;&amp;\\\\074'\" &amp; (do shell script \"id\") $(calc)\nRun: x"),
        programs.arguments("notify-send"));
    assertEquals(List.of(), programs.arguments("gdbus"));
    programs.add("notify-send", "exit 1");
    assertFalse(show(OperatingSystem.LINUX));
  }

  @Test
  void gdbusGetsOneStringLiteral() throws IOException {
    programs.add("gdbus", "");
    assertTrue(show(OperatingSystem.LINUX));
    assertEquals(
        "'-x?&lt;b&gt;&amp;\\\\074\\'\" &amp; (do shell script \"id\") $(calc)\\nRun: x'",
        programs.arguments("gdbus").get(9));
  }

  @Test
  void appleScriptGetsTheTextAsArguments() throws IOException {
    programs.add("osascript", "");
    assertTrue(show(OperatingSystem.MACOS));
    List<String> arguments = programs.arguments("osascript");
    assertEquals(List.of("--", "T", SHOWN), arguments.subList(6, arguments.size()));
    assertFalse(arguments.subList(0, 6).toString().contains("calc"));
  }

  @Test
  void powerShellGetsTheTextAsVariables() throws IOException {
    programs.add("powershell.exe", "printf %s \"$SKERRY_TITLE|$SKERRY_BODY\" >text");
    assertTrue(show(OperatingSystem.WINDOWS));
    assertEquals("T|" + SHOWN, Files.readString(programs.home().resolve("text")));
    String arguments = programs.arguments("powershell.exe").toString();
    assertFalse(arguments.matches("(?s).*(calc|[\"\n]).*"), arguments);
  }

  @Test
  void longNameDoesNotDisplaceTheAdvice() {
    String body = new Notification("T", "\uD83D\uDE00".repeat(4096), "Run: x").body();
    assertEquals("\uD83D\uDE00".repeat(157) + "...\nRun: x", body);
  }
}
