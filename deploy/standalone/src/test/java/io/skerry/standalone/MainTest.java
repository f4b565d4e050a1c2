package io.skerry.standalone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.health.RefusalCode;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.local.StandaloneDirectory.Options;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.ParameterException;

final class MainTest {
  private static Options parse(String... arguments) {
    Main main = new Main();
    main.parser().parseArgs(arguments);
    return main.options();
  }

  @Test
  void omittedOptionsSelectTheStoredValues() {
    assertEquals(new Options(Optional.empty(), Optional.empty(), Optional.empty(), false), parse());
    assertEquals(
        new Options(Optional.of("files"), Optional.of(65_513), Optional.of("b-2"), true),
        parse("--host=files", "--port=65513", "--site=b-2", "--demo"));
  }

  @ParameterizedTest
  @CsvSource({"localhost, 127.0.0.1", "[::1], 127.0.0.1", "[2001:db8::1], 2001:db8::1"})
  void normalizesTheHost(String given, String host) {
    assertEquals(Optional.of(host), parse("--host", given).host());
  }

  @ParameterizedTest
  @CsvSource({"--port, -1", "--port, 65514", "--site, A", "--site, -a", "--site, ''"})
  void invalidValueIsAUsageError(String option, String value) {
    var failure = assertThrows(ProvisionException.class, () -> parse(option + '=' + value));
    assertEquals(2, Main.exitCode(failure));
    assertTrue(Main.describe(failure).startsWith(option + " must be"), failure::toString);
  }

  @Test
  void suggestsTheSpellingOfAnOption() {
    String line = Main.describe(assertThrows(ParameterException.class, () -> parse("--prot=1")));
    assertTrue(line.contains("--port"), line);
  }

  @Test
  void unusableDirectoryHasARefusalCode() {
    var failure = new UncheckedIOException(new AccessDeniedException("/srv/skerry"));
    String line = Main.describe(failure);
    assertTrue(line.contains("/srv/skerry") && RefusalCode.DIRECTORY_UNUSABLE.isTagOf(line), line);
    assertEquals(1, Main.exitCode(failure));
    assertEquals(1, Main.exitCode(ProvisionException.of("in use")));
    assertTrue(Main.describe(new IllegalStateException()).startsWith("internal error"));
  }
}
