package io.skerry.client.nio;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.config.ClientConfig;
import io.skerry.client.fake.TestAuthority;
import io.skerry.proto.types.Role;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.ProviderMismatchException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.regex.PatternSyntaxException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Compares Skerry paths with those of the JDK's Unix provider.
final class SkerryPathTest {
  private static final URI CLUSTER_URI = URI.create("skerry://unreachable/");
  private static final List<String> PARTS = List.of("a", "b", "a", ".", "..", "", ".x");

  private static final List<String> GLOBS =
      words(
          "* ** *.java **/*.java a/* a/** ? [abc] [!a] [a-c].* {a,b}* *.{java,class} a\\*b [*] a.b"
              + " /a/*/c *{ [ a\\ } ,");

  private static final List<String> CANDIDATES =
      words("a b d a.java a/b.java a/b/c /a/b/c a*b axb * a.b aXb x.class b.txt . } , a/b");

  private FileSystem fileSystem;

  @SuppressWarnings("NullAway.Init")
  SkerryPathTest() {}

  @BeforeEach
  void open() throws Exception {
    ClientConfig config =
        ClientConfig.of(
                TestAuthority.CLUSTER,
                List.of("127.0.0.1:1"),
                new TestAuthority().identity(Role.USER, "alice"))
            .withCallTimeout(Duration.ofMillis(1));
    fileSystem = FileSystems.newFileSystem(CLUSTER_URI, Map.of("client", config));
  }

  @AfterEach
  void close() throws IOException {
    fileSystem.close();
  }

  private static List<String> words(String text) {
    return List.of(text.split(" ", -1));
  }

  private Path path(String text) {
    return fileSystem.getPath(text);
  }

  /// Returns the call's result as a string, or the name of the exception it throws.
  private static String outcome(Callable<?> call) {
    try {
      return String.valueOf(call.call());
    } catch (Exception e) {
      return e.getClass().getSimpleName();
    }
  }

  private static String randomPath(Random random) {
    StringBuilder text = new StringBuilder(random.nextInt(3) == 0 ? "/" : "");
    for (int i = random.nextInt(5); i > 0; i--) {
      text.append(PARTS.get(random.nextInt(PARTS.size()))).append('/');
    }
    return random.nextBoolean() ? text.toString() : text.toString().replaceFirst("/$", "");
  }

  @Test
  void pathsMatchUnixProvider() {
    long seed = Long.getLong("seed", System.nanoTime());
    assertDoesNotThrow(() -> compareAtRandom(new Random(seed)), "-Dseed=" + seed);
  }

  private void compareAtRandom(Random random) {
    for (int i = 0; i < 5_000; i++) {
      String one = randomPath(random);
      String other = randomPath(random);
      String context = '"' + one + "\" and \"" + other + '"';
      compare(context, path(one), path(other), Path.of(one), Path.of(other));
    }
  }

  private static void compare(String context, Path one, Path two, Path unixOne, Path unixTwo) {
    assertEquals(unixOne.toString(), one.toString(), context);
    assertEquals(outcome(unixOne::normalize), outcome(one::normalize), context);
    assertEquals(outcome(unixOne::getParent), outcome(one::getParent), context);
    assertEquals(outcome(unixOne::getFileName), outcome(one::getFileName), context);
    assertEquals(outcome(unixOne::getRoot), outcome(one::getRoot), context);
    assertEquals(unixOne.getNameCount(), one.getNameCount(), context);
    assertEquals(outcome(() -> unixOne.getName(1)), outcome(() -> one.getName(1)), context);
    assertEquals(outcome(() -> unixOne.subpath(1, 3)), outcome(() -> one.subpath(1, 3)), context);
    assertEquals(outcome(() -> unixOne.resolve(unixTwo)), outcome(() -> one.resolve(two)), context);
    assertEquals(
        outcome(() -> unixOne.resolveSibling(unixTwo)),
        outcome(() -> one.resolveSibling(two)),
        context);
    assertEquals(
        outcome(() -> unixOne.relativize(unixTwo)), outcome(() -> one.relativize(two)), context);
    assertEquals(unixOne.startsWith(unixTwo), one.startsWith(two), context);
    assertEquals(unixOne.endsWith(unixTwo), one.endsWith(two), context);
    assertEquals(unixOne.equals(unixTwo), one.equals(two), context);
    assertEquals(
        Integer.signum(unixOne.compareTo(unixTwo)), Integer.signum(one.compareTo(two)), context);
    assertEquals(names(unixOne), names(one), context);
  }

  private static List<String> names(Path path) {
    List<String> names = new ArrayList<>();
    path.forEach(name -> names.add(name.toString()));
    return names;
  }

  @Test
  void matchersMatchUnixProvider() {
    for (String glob : GLOBS) {
      for (String syntax : List.of("glob:", "regex:.*")) {
        String text = syntax + glob;
        Optional<PathMatcher> unix = matcher(FileSystems.getDefault(), text);
        Optional<PathMatcher> actual = matcher(fileSystem, text);
        assertEquals(unix.isPresent(), actual.isPresent(), text);
        if (actual.isEmpty()) {
          continue;
        }
        for (String candidate : CANDIDATES) {
          assertEquals(
              unix.orElseThrow().matches(Path.of(candidate)),
              actual.orElseThrow().matches(path(candidate)),
              text + " on " + candidate);
        }
      }
    }
    assertThrows(UnsupportedOperationException.class, () -> fileSystem.getPathMatcher("x:y"));
  }

  private static Optional<PathMatcher> matcher(FileSystem files, String text) {
    try {
      return Optional.of(files.getPathMatcher(text));
    } catch (PatternSyntaxException e) {
      return Optional.empty();
    }
  }

  @Test
  void namesRoundTripThroughUri() {
    for (String name :
        List.of("a b", "ä", "a\u0308", "😀", "%41", "a:b?*[x]\"<>|\\#", "+", ";=@")) {
      Path path = path("/demo/" + name);
      URI uri = path.toUri();
      assertEquals(uri, URI.create(uri.toString()));
      assertEquals(path, Path.of(uri));
      assertEquals(path, fileSystem.provider().getPath(URI.create(uri.toASCIIString())));
    }
    assertEquals("skerry://unreachable/demo/x", path("demo/x").toUri().toString());
    assertEquals(path("/"), Path.of(URI.create("skerry://unreachable")));
    assertEquals(path("/ä"), Path.of(URI.create("skerry://unreachable/ä")));
  }

  @Test
  void rejectsInvalidUris() {
    for (String uri :
        List.of(
            "skerry:/demo/x",
            "skerry:demo",
            "skerry:///demo",
            "skerry://alice@unreachable/x",
            "skerry://unreachable/x?y",
            "skerry://unreachable/x#y",
            "skerry://unreachable/%ff")) {
      assertThrows(IllegalArgumentException.class, () -> Path.of(URI.create(uri)), uri);
    }
    assertThrows(InvalidPathException.class, () -> Path.of(URI.create("skerry://unreachable/%00")));
  }

  @Test
  void rejectsInvalidNamesAndForeignPaths() {
    assertThrows(InvalidPathException.class, () -> path("a\0b"));
    assertThrows(InvalidPathException.class, () -> path("\ud800"));
    FileSystemException tooLong =
        assertThrows(FileSystemException.class, () -> Files.size(path("/demo/" + "é".repeat(128))));
    assertEquals("File name too long", tooLong.getReason());
    assertThrows(FileSystemException.class, () -> Files.size(path("/demo" + "/abc".repeat(1_200))));
    assertThrows(ProviderMismatchException.class, () -> path("/a").resolve(Path.of("b")));
    assertFalse(path("/a").equals(Path.of("/a")));
    assertFalse(path("/a").startsWith(Path.of("/a")));
    assertThrows(UnsupportedOperationException.class, () -> path("/a").toFile());
  }

  @Test
  void unknownKeysAreRefused() {
    URI other = URI.create("skerry://elsewhere");
    assertThrows(
        IllegalArgumentException.class,
        () -> FileSystems.newFileSystem(other, Map.of("sight", "a")));
    assertThrows(
        IllegalArgumentException.class,
        () -> FileSystems.newFileSystem(other, Map.of("client", "a")));
    assertThrows(
        IllegalArgumentException.class,
        () -> FileSystems.newFileSystem(URI.create("skerry://elsewhere/demo"), Map.of()));
    IOException unknown =
        assertThrows(
            IOException.class,
            () -> FileSystems.newFileSystem(other, Map.of("config", "/no/such/file")));
    assertTrue(String.valueOf(unknown.getMessage()).contains("elsewhere"), unknown::toString);
  }
}
