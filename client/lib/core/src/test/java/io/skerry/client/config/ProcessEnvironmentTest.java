package io.skerry.client.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Map;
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

  @Test
  void relativeValuesNeverSelectTheWorkingDirectory() {
    assertEquals(
        directories(Map.of()),
        directories(
            Map.of(
                "HOME", ".", "XDG_CONFIG_HOME", "c", "XDG_STATE_HOME", "", "XDG_CACHE_HOME", "x")));
  }
}
