package io.skerry.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

final class ManPagesTest {
  @Command(
      name = "tool",
      subcommands = {Show.class, Internal.class})
  static final class Tool {
    @Option(names = "--global", scope = ScopeType.INHERIT)
    boolean global;
  }

  @Command(
      name = "show",
      header = "Show a file.",
      description = ".hidden files too.",
      footer = "  tool show -f '%%n\\t' ~")
  static final class Show {
    @Option(
        names = {"-f", "--format"},
        paramLabel = "TEXT",
        description = "%%n is the name.")
    String format = "";

    @Option(names = "--secret", hidden = true)
    boolean secret;
  }

  @Command(name = "internal", hidden = true)
  static final class Internal {}

  @Test
  void pagesEscapeTextAndOmitWhatIsHiddenOrInherited(@TempDir Path dir) throws IOException {
    new ManPages(dir, "1.0", "2026-01-01").write(new CommandLine(new Tool()));

    assertEquals(
        """
        .TH TOOL-SHOW 1 2026-01-01 "Skerry 1.0" "Skerry Manual"
        .nh
        .ad l
        .SH NAME
        tool\\-show \\- Show a file.
        .SH SYNOPSIS
        tool show [\\-f=TEXT]
        .br
        .SH DESCRIPTION
        \\&.hidden files too.
        .SH OPTIONS
        .TP
        \\fB\\-f, \\-\\-format\\fI=TEXT\\fR
        %n is the name.
        .SH EXAMPLES
        .EX
        tool show \\-f \\(aq%n\\et\\(aq \\(ti
        .EE
        .SH SEE ALSO
        \\fBtool\\fR(1) for global options
        """,
        Files.readString(dir.resolve("tool-show.1")));
    assertTrue(Files.readString(dir.resolve("tool.1")).contains("\\fBtool\\-show\\fR(1)"));
    assertFalse(Files.exists(dir.resolve("tool-internal.1")));
  }
}
