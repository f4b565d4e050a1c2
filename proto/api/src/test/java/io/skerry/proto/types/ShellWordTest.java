package io.skerry.proto.types;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ShellWordTest {
  private static String windows(String word) {
    return ShellWord.quote(word, OperatingSystem.WINDOWS);
  }

  @Test
  void windowsPathsAreQuotedOnlyIfNecessary() {
    assertEquals("C:\\notes", windows("C:\\notes"));
    assertEquals("\"C:\\R&D 50%\"", windows("C:\\R&D 50%"));
    assertEquals("\"C:\\a b\\\\\"", windows("C:\\a b\\"));
    assertEquals("'C:\\notes'", ShellWord.quote("C:\\notes", OperatingSystem.MACOS));
  }

  @Test
  void namesRunNothingInEitherWindowsShell() {
    assertEquals("'$(calc)'", windows("$(calc)"));
    assertEquals("\"?(calc)&calc\"", windows("$(calc)&calc"));
    assertEquals("\"';?(calc)\"", windows("';$(calc)"));
    assertEquals("\"?;calc;?\"", windows("\u201d;calc;\""));
    assertEquals("\"?PATH%\"", windows("%PATH%"));
  }
}
