package io.skerry.testkit.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that no shipped code inspects the text of a message. It should use a code or a type.
final class MessageTextTest {
  private static final Path ROOT = Path.of("..");

  private static final String TEXT =
      "(?:getMessage|getDescription|[mM]essage|[dD]escription|[rR]eason|"
          + "automaticAction|operatorAction|lastLogLine)(?:\\(\\))?\\)?";

  /// A search in a message, a comparison of one with a constant, or a script that greps a log.
  private static final Pattern INSPECTION =
      Pattern.compile(
          String.join(
              "|",
              "\\b"
                  + TEXT
                  + "\\s*\\.(?:contains|includes|startsWith|endsWith|matches|match|indexOf)\\(",
              "\\b" + TEXT + "\\s*(?:\\.equals\\(|[=!]== )(?:[\"'][a-zA-Z]+ |[A-Z_]{3,}\\))",
              "(?:\"|\\b[A-Z_]{3,})\\.(?:equals|matcher)\\([\\w.]*\\b" + TEXT,
              "/\\.(?:test|exec)\\([\\w.]*\\b" + TEXT,
              "\\.(?:contains|includes|endsWith)\\([^;)]*[\"'] ?[a-z]+ [a-z]+ [a-z]+",
              "\\bgrep\\b.*\\blog\\b"));

  /// The files that may inspect text, and whose text it is.
  private static final Map<String, String> EXCEPTIONS =
      Map.of(
          "cli/CommandLineRunner.java", "the JDK reports EPIPE only as text",
          "cli/Main.java", "the JDK tells kinds of OutOfMemoryError apart only by text",
          "runtime/ResourceExhaustion.java",
              "the JDK and Netty report EMFILE and EAGAIN only as text",
          "server/DiskSpaceThresholds.java", "the JDK and RocksDB report ENOSPC as text",
          "store/ChunkDatabase.java", "RocksDB omits the subcode of some ENOSPC errors");

  @Test
  void onlyTheListedFilesInspectMessages() throws IOException {
    Set<String> found = new TreeSet<>();
    for (Path file : shippedSources()) {
      if (INSPECTION.matcher(Files.readString(file)).find()) {
        found.add(file.subpath(file.getNameCount() - 2, file.getNameCount()).toString());
      }
    }
    assertEquals(new TreeSet<>(EXCEPTIONS.keySet()), found);
  }

  @Test
  void recognizesInspections() {
    for (String code :
        List.of(
            "String.valueOf(e.getMessage()).contains(name)",
            "problem.description().endsWith(x)",
            "\"Broken pipe\".equals(e.getMessage())",
            "PATTERN.matcher(problem.description())",
            "line.contains(name + \" was removed from\")",
            "error.message === 'Not found'",
            "/down/.test(problem.description)",
            "grep -q removed \"$log\"")) {
      assertTrue(INSPECTION.matcher(code).find(), code);
    }
  }

  static List<Path> shippedSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return Stream.of(".git", "target", "testkit", "src/test").anyMatch(directory::endsWith)
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().matches(".*/src/(main/.*\\.(java|js)|dist/bin/.*)")) {
              sources.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return sources;
  }
}
