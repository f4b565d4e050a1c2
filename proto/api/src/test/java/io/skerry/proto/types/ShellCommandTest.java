package io.skerry.proto.types;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ShellCommandTest {
  private static final long SEED = 94;
  private static final List<String> PIECES =
      List.of(
          "a",
          "1",
          " ",
          "'",
          "\"",
          "\\",
          "\n",
          "\r",
          "\t",
          "\u001b[2J",
          "\u202e",
          "\u2019",
          "é",
          "\ud83d\ude00",
          "$(touch RAN)",
          "`touch RAN`",
          ";touch RAN;",
          "&",
          "|",
          ">RAN",
          "^",
          "*",
          "~",
          "!!",
          "#",
          "{a,b}",
          "=",
          "%PATH%",
          "$",
          "-");

  private static String posix(String template, Object... values) {
    return ShellCommand.of(template, values).format(OperatingSystem.LINUX);
  }

  private static String windows(String word) {
    return ShellCommand.of("%s", word).format(OperatingSystem.WINDOWS);
  }

  private static List<String> randomNames() {
    Random random = new Random(SEED);
    List<String> names = new ArrayList<>();
    for (int i = 0; i < 2000; i++) {
      StringBuilder name = new StringBuilder();
      random.ints(random.nextInt(6), 0, PIECES.size()).forEach(it -> name.append(PIECES.get(it)));
      names.add(name.toString().replaceFirst("^-", "/-"));
    }
    return names;
  }

  /// Pastes a command for each name into a shell, and returns the arguments that it received.
  private static List<String> paste(String shell, Path directory) throws IOException {
    Path script = directory.resolve("script");
    Files.write(
        script, randomNames().stream().map(it -> "printf '%s\\0' " + posix("%s", it)).toList());
    Process process = new ProcessBuilder(shell, "script").directory(directory.toFile()).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertFalse(Files.exists(directory.resolve("RAN")), "seed " + SEED);
    List<String> words = List.of(output.split("\0", -1));
    return words.subList(0, words.size() - 1);
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void shellsReceiveEachNameAsOneArgument(@TempDir Path directory) throws IOException {
    assertEquals(randomNames(), paste("bash", directory), "seed " + SEED);
    assertEquals(randomNames().size(), paste("sh", directory).size(), "seed " + SEED);
  }

  @Test
  void posixFormIsPrintableAndHarmlessOnWindows() {
    for (String name : randomNames()) {
      String word = posix("%s", name);
      assertFalse(word.matches("(?s).*([\\p{Cc}\\p{Cf}\\u2019]|%PATH).*"), word);
      assertFalse(word.replaceAll("^\"[^\"]* [^\"]*\"$", "").matches(".*[&|<>^].*"), word);
    }
  }

  @Test
  void commonNamesStayReadable() {
    assertEquals(
        "ls /a/b.txt '/a b' \"/Bob's\" \"/Q & A\" ''",
        posix("ls %s", List.of("/a/b.txt", "/a b", "/Bob's", "/Q & A", "")));
    assertEquals("set 'store=a b' $'a\\012b'", posix("set store=%s %s", "a b", "a\nb"));
    assertEquals("export DIR='/a b'", ShellCommand.export("DIR", "/a b"));
  }

  @Test
  void valuesNeverBecomeOptions() {
    assertEquals("rm -r --to x --yes -- -f b", posix("rm -r %s %s --to %s --yes", "-f", "b", "x"));
    assertEquals("run --dir=--force", posix("run --dir %s", "--force"));
    assertEquals("run --all", posix("run %s", ShellCommand.of("--all")));
    assertThrows(IllegalArgumentException.class, () -> ShellCommand.of("ls %s"));
  }

  @Test
  void windowsPathsAreQuotedOnlyIfNecessary() {
    assertEquals("C:\\notes", windows("C:\\notes"));
    assertEquals("\"C:\\R&D 50%\"", windows("C:\\R&D 50%"));
    assertEquals("\"C:\\a b\\\\\"", windows("C:\\a b\\"));
  }

  @Test
  void namesRunNothingInEitherWindowsShell() {
    assertEquals("'$(calc)'", windows("$(calc)"));
    assertEquals("'\"R&calc\"'", windows("R&calc"));
    assertEquals("\"'?calc\"", windows("'&calc"));
    assertEquals("\"';?(calc)\"", windows("';$(calc)"));
    assertEquals("\"?;calc;?\"", windows("\u201d;calc;\""));
    assertEquals("\"?PATH%\"", windows("%PATH%"));
    assertEquals("\"a?calc\"", windows("a\ncalc"));
  }
}
