package io.skerry.testkit.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the links between Markdown pages, and the pages that source files mention.
final class LinksTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final List<String> SOURCE_DIRS =
      List.of("client", "deploy", "docs", "metadata-server", "proto", "storage-node", "testkit");
  private static final Pattern RELATIVE_LINK =
      Pattern.compile("]\\((?![a-z]+:)([^)#\\s]*)(?:#([^)\\s]*))?\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
  private static final Pattern PAGE_NAME = Pattern.compile("\\bdocs/[\\w/-]+\\.md");

  @Test
  void linksAndAnchorsResolve() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : projectFiles(".*\\.md")) {
      brokenLinks(page).forEach(link -> broken.add(ROOT.relativize(page) + ": " + link));
    }
    assertEquals(List.of(), broken);
  }

  @Test
  void pagesNamedInSourcesExist() throws IOException {
    List<String> missing = new ArrayList<>();
    for (Path file : projectFiles(".*\\.(java|proto|md|xml|yml|service)")) {
      PAGE_NAME
          .matcher(Files.readString(file))
          .results()
          .filter(name -> !Files.exists(ROOT.resolve(name.group())))
          .forEach(name -> missing.add(ROOT.relativize(file) + ": " + name.group()));
    }
    assertEquals(List.of(), missing);
  }

  @Test
  void detectsMissingFilesAndAnchors(@TempDir Path dir) throws IOException {
    Path page = dir.resolve("a.md");
    Files.writeString(page, "# Using `put`\n[ok](a.md#using-put) [file](b.md) [anchor](#get)");
    assertEquals(List.of("](b.md)", "](#get)"), brokenLinks(page));
  }

  private static List<String> brokenLinks(Path page) throws IOException {
    List<String> broken = new ArrayList<>();
    for (MatchResult link : RELATIVE_LINK.matcher(withoutCodeBlocks(page)).results().toList()) {
      Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
      String anchor = link.group(2);
      if (!Files.exists(target) || (anchor != null && !anchors(target).contains(anchor))) {
        broken.add(link.group());
      }
    }
    return broken;
  }

  /// Returns the anchors that GitHub derives from the headings of a page.
  private static List<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(withoutCodeBlocks(page))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(title -> title.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }

  private static String withoutCodeBlocks(Path page) throws IOException {
    return Files.readString(page).replaceAll("(?s)```.*?```", "");
  }

  private static List<Path> projectFiles(String namePattern) throws IOException {
    List<Path> files = new ArrayList<>();
    collect(ROOT, files);
    files.removeIf(file -> !file.getFileName().toString().matches(namePattern));
    assertTrue(files.contains(ROOT.resolve("README.md")));
    return files;
  }

  private static void collect(Path dir, List<Path> files) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(dir)) {
      for (Path entry : entries) {
        String name = entry.getFileName().toString();
        if (Files.isRegularFile(entry)) {
          files.add(entry);
        } else if (dir.equals(ROOT)
            ? SOURCE_DIRS.contains(name)
            : Files.isDirectory(entry) && !name.matches("target|\\..*")) {
          collect(entry, files);
        }
      }
    }
  }
}
