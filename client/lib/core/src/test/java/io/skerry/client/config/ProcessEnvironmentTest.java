package io.skerry.client.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import io.skerry.proto.types.OperatingSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProcessEnvironmentTest {
  private static String directories(Map<String, String> variables) {
    var environment = new ProcessEnvironment(variables, Path.of("/work"), Path.of("/account"));
    return ClientConfigFile.of(environment).path()
        + " "
        + environment.stateDirectory()
        + " "
        + environment.cacheDirectory();
  }

  @Test
  void homeVariableReplacesTheAccountsHome() {
    assertEquals(
        "/h/.config/skerry/config.yaml /h/.local/state/skerry /h/.cache/skerry",
        directories(Map.of("HOME", "/h")));
  }

  @Test
  void xdgVariablesReplaceHome() {
    assertEquals(
        "/c/skerry/config.yaml /s/skerry /x/skerry",
        directories(
            Map.of(
                "HOME",
                "/h",
                "XDG_CONFIG_HOME",
                "/c",
                "XDG_STATE_HOME",
                "/s",
                "XDG_CACHE_HOME",
                "/x")));
  }

  private static String directories(ProcessEnvironment user) {
    return user.configDirectory() + " | " + user.stateDirectory() + " | " + user.cacheDirectory();
  }

  @Test
  void macosUsesTheLibrary() {
    var user = new ProcessEnvironment(Map.of(), Path.of("/"), Path.of("/u"), OperatingSystem.MACOS);
    String support = "/u/Library/Application Support/skerry";
    assertEquals(
        support + "/config | " + support + "/state | /u/Library/Caches/skerry", directories(user));
    assertEquals(Path.of("/s/skerry"), user.with("XDG_STATE_HOME", "/s").stateDirectory());
    assertEquals("~/a", user.expandHome("~/a"));
  }

  @Test
  void windowsKeepsEverythingOutOfTheRoamingProfile() throws IOException {
    try (var disk = Jimfs.newFileSystem(Configuration.windows())) {
      Path home = disk.getPath("C:\\u");
      var variables = Map.of("LocalAppData", "D:\\l", "APPDATA", "C:\\roaming", "HOME", "|");
      var user = new ProcessEnvironment(variables, home, home, OperatingSystem.WINDOWS);
      assertEquals(
          "D:\\l\\skerry\\config | D:\\l\\skerry\\state | D:\\l\\skerry\\cache", directories(user));
      assertEquals(
          "C:\\u\\AppData\\Local\\skerry\\state",
          user.with("LOCALAPPDATA", "").stateDirectory().toString());
      assertEquals(
          "C:\\x\\skerry", user.with("XDG_CONFIG_HOME", "C:\\x").configDirectory().toString());
      assertEquals(
          List.of("C:\\u", "C:\\u\\a", "C:\\u/a", "~$a.docx"),
          Stream.of("~", "~\\a", "~/a", "~$a.docx").map(user::expandHome).toList());
    }
  }

  @Test
  void relativeValuesNeverSelectTheWorkingDirectory() {
    assertEquals(
        directories(Map.of()),
        directories(
            Map.of(
                "HOME", ".", "XDG_CONFIG_HOME", "c", "XDG_STATE_HOME", "", "XDG_CACHE_HOME", "x")));
  }
}
