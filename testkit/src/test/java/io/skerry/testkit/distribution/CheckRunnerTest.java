package io.skerry.testkit.distribution;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Tests `testkit/checks/run` with small fake checks, and compares the README with the real ones.
@Tag("e2e")
@EnabledOnOs(OS.LINUX)
class CheckRunnerTest {
  private static final Path CHECKS = Path.of("checks").toAbsolutePath();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// Leaves a detached process behind, as a cluster would, and waits to be terminated.
  private static final String HANG =
      """
      trap 'touch trapped; exit 1' TERM
      setsid sleep 600 &
      echo "$TMPDIR" >scratch
      echo $! >pid.new && mv pid.new pid
      sleep 600 & wait
      """;

  private record Output(int exitCode, String out, String err) {
    void assertRow(String check, String result, String detail) {
      String row =
          "(?m)^\\| %s +\\| %s +\\| \\d+ +\\| %s \\|$"
              .formatted(check, result, Pattern.quote(detail));
      assertTrue(Pattern.compile(row).matcher(out).find(), this::toString);
    }
  }

  @TempDir Path directory;

  @BeforeEach
  void createDistribution() throws IOException {
    Prerequisites.programs("python3");
    Files.createDirectories(directory.resolve("distribution/bin"));
    executable("distribution/bin/skerry", "");
    executable("distribution/bin/find-java", "find_java() { java_home=/none; }");
  }

  @Test
  void readmeListsEveryCheckAsItsHeaderDescribesIt() throws Exception {
    Output list = run("--list");
    assertEquals(0, list.exitCode(), list.err());
    Path readme = CHECKS.resolve("README.md");
    String expected =
        Files.readString(readme)
            .replaceFirst("\\| Check .*\n(\\|.*\n)*", Matcher.quoteReplacement(list.out()));
    assertTrue(expected.contains(list.out()), "the README has no table of checks");
    if (Boolean.getBoolean("skerry.updateGolden")) {
      Files.writeString(readme, expected);
    }
    assertEquals(expected, Files.readString(readme), "update with -Dskerry.updateGolden=true");
  }

  @Test
  void reportsEachResultAndResumesWithThoseThatDidNotPass() throws Exception {
    check("good", "# Quick: --size 1", "echo \"$*\" >>runs");
    check("bad", "", "[ -e fixed ] || { echo 'FAILED: data differs'; echo FAIL; exit 1; }");
    check("needy", "# Requires: sh no-such-program:its-package", "touch started");

    Output first = run("--quick", "./good", "./bad", "./needy");
    assertEquals(1, first.exitCode());
    assertTrue(first.out().matches("(?s)Commit \\S+, --quick: 1 of 3 passed\n.*"), first.out());
    first.assertRow("good", "pass", "The good summary");
    first.assertRow("bad", "FAIL", "data differs");
    first.assertRow("needy", "MISSING", "needs no-such-program (apt-get install its-package)");
    assertTrue(first.err().startsWith("needy cannot run"), first.err());
    assertFalse(Files.exists(directory.resolve("started")));
    assertEquals("FAILED: data differs\nFAIL\n", read("logs/bad.log"));

    Files.createFile(directory.resolve("fixed"));
    assertEquals(0, run("--quick", "--resume", "./good", "./bad").exitCode());
    assertEquals("--size 1\n", read("runs"));
    Output fullSize = run("--resume", "--json", "./good", "./needy");
    assertEquals(1, fullSize.exitCode());
    assertTrue(fullSize.out().contains("\"result\": \"MISSING\""), fullSize.out());
    assertEquals("--size 1\n\n", read("runs"));
  }

  @Test
  void resumeRepeatsACheckAfterItOrTheBuildHasChanged() throws Exception {
    check("good", "", "echo run >>runs");
    assertEquals(0, run("./good").exitCode());
    executable("distribution/bin/skerry", "# rebuilt");
    assertEquals(0, run("--resume", "./good").exitCode());
    assertEquals("run\nrun\n", read("runs"));
    check("good", "", "exit 1");
    assertEquals(1, run("--resume", "./good").exitCode());
  }

  @Test
  void badInputGetsOneLine() throws Exception {
    check("good", "", "");
    check("misspelled", "# Require: root", "");
    Files.writeString(directory.resolve("plain"), read("good"));
    for (String arguments :
        List.of("./misspelled", "./plain", "--limit=0 ./good", "--logs plain ./good")) {
      Output output = run(arguments.split(" ", -1));
      assertEquals(2, output.exitCode(), output::toString);
      assertEquals(1, output.err().lines().count(), output::toString);
    }
  }

  @Test
  void sabotageMustBeIntroducedAndThenDetected() throws Exception {
    String header = "# Sabotage: changes a byte";
    String start = ". '" + CHECKS + "/lib/common'; parse_options '' \"$@\"; setup\n";
    check("alert", header, start + "! sabotaging || fail 'data differs'; passed=true");
    check("blind", header, start + "sabotaging; passed=true");
    check("broken", header, start + "test 1 = 2; sabotaging");

    Output output = run("--sabotage", "./alert", "./blind", "./broken");
    assertEquals(1, output.exitCode());
    output.assertRow("alert", "pass", "detected: data differs");
    output.assertRow("blind", "FAIL", "did not detect the sabotage");
    output.assertRow("broken", "FAIL", "failed before the sabotage: test 1 = 2");
  }

  @Test
  void unknownNameStartsNothing() throws Exception {
    check("good", "", "touch started");
    assertEquals(
        new Output(2, "", "run: no such check: typo; --list shows the checks\n"),
        run("./good", "typo"));
    assertFalse(Files.exists(directory.resolve("started")));
  }

  @Test
  void timeLimitEndsACheck() throws Exception {
    check("slow", "", "exec sleep 600");
    Output output = run("--limit", "1", "./slow");
    assertEquals(1, output.exitCode());
    output.assertRow("slow", "TIMEOUT", "exceeded 1 s");
  }

  @Test
  void interruptCleansUpAndPrintsTheResultsSoFar() throws Exception {
    check("good", "", "");
    check("hung", "", HANG);
    check("later", "", "");
    Process runner = start("./good", "./hung", "./later");
    try {
      await().atMost(TIMEOUT).until(() -> Files.exists(directory.resolve("pid")));
    } finally {
      runner.destroy();
    }

    Output output = finish(runner);
    assertEquals(130, output.exitCode());
    output.assertRow("good", "pass", "The good summary");
    output.assertRow("hung", "interrupted", "");
    output.assertRow("later", "not run", "");
    assertTrue(Files.exists(directory.resolve("trapped")));
    assertFalse(ProcessHandle.of(Long.parseLong(read("pid").strip())).isPresent());
    assertFalse(Files.exists(Path.of(read("scratch").strip())));
  }

  private void check(String name, String header, String body) throws IOException {
    executable(
        name, "# Summary: The %s summary\n# Limit: 1 min\n%s\n%s".formatted(name, header, body));
  }

  private void executable(String name, String text) throws IOException {
    Path file = Files.writeString(directory.resolve(name), "#!/usr/bin/env bash\n" + text + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private String read(String name) throws IOException {
    return Files.readString(directory.resolve(name));
  }

  private Output run(String... arguments) throws Exception {
    return finish(start(arguments));
  }

  private Process start(String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(CHECKS.resolve("run").toString());
    command.addAll(List.of("--distribution", "distribution", "--logs", "logs"));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command)
        .directory(directory.toFile())
        .redirectOutput(directory.resolve("out").toFile())
        .redirectError(directory.resolve("err").toFile())
        .start();
  }

  private Output finish(Process runner) throws Exception {
    if (!runner.waitFor(TIMEOUT)) {
      runner.destroy();
      throw new AssertionError("the runner did not exit: " + read("err"));
    }
    return new Output(runner.exitValue(), read("out"), read("err"));
  }
}
