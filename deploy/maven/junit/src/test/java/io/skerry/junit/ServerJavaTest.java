package io.skerry.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerJavaTest {
  @TempDir Path home;

  @Test
  void findsJava25InEachPlace() throws IOException {
    Path java = install("elsewhere", "25.0.3");
    String root = home.resolve("elsewhere").toString();
    assertEquals(java, find(Map.of("SKERRY_JAVA", root)));
    assertEquals(java, find(Map.of("SKERRY_JAVA", java.toString())));
    assertEquals(java, find(Map.of("JAVA_HOME_25_X64", root)));
    Files.createSymbolicLink(home.resolve("java"), java);
    assertEquals(java.toRealPath(), find(Map.of("PATH", "/missing:" + home)));
    assertEquals(install("jvm/temurin/Contents/Home", "25"), find(Map.of()));
    Files.writeString(
        Files.createDirectory(home.resolve(".m2")).resolve("toolchains.xml"),
        "<jdkHome>\n  " + root + "\n</jdkHome>");
    assertEquals(java, find(Map.of()));
  }

  @Test
  void failureNamesTheVersionAndTheRemedy() throws IOException {
    install("jvm/newer", "250");
    assertFails(Map.of(), "none was found");
    install("jvm/suitable", "25");
    assertFails(Map.of("SKERRY_JAVA", home + "/current"), "SKERRY_JAVA is " + home);
  }

  private void assertFails(Map<String, String> environment, String reason) {
    String message = assertThrows(IOException.class, () -> find(environment)).toString();
    assertTrue(
        message.matches(".*needs JDK 25.*set SKERRY_JAVA.*") && message.contains(reason), message);
  }

  private Path find(Map<String, String> environment) throws IOException {
    install("current", "17.0.15");
    return ServerJava.find(
        environment, home.resolve("current"), home, List.of(home.resolve("jvm")));
  }

  private Path install(String name, String version) throws IOException {
    Path java = Files.createDirectories(home.resolve(name + "/bin")).resolve("java");
    assertTrue(Files.writeString(java, "").toFile().setExecutable(true));
    Files.writeString(home.resolve(name + "/release"), "JAVA_VERSION=\"" + version + "\"\n");
    return java;
  }
}
