package io.skerry.testkit.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Skerry;
import io.skerry.client.Timestamps;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that extreme timestamps, IDs and link texts are stored exactly or rejected.
@ExtendWith(SharedCluster.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AttributeRangeTest {
  private static final String DIR = "/demo/attribute-range/";

  private Skerry skerry;
  private CliRun cli;

  @BeforeAll
  void connect(LocalCluster cluster, @TempDir Path home) throws Exception {
    skerry = cluster.connect("admin");
    cli = CliRun.of(cluster, home, List.of("admin"));
    cli.succeed("mkdir", DIR);
  }

  @AfterAll
  void disconnect() {
    skerry.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE, -1, 0, Long.MAX_VALUE})
  void timestampRoundTrips(long nanos) throws Exception {
    Instant time = Instant.EPOCH.plusNanos(nanos);
    try (FileWriter writer =
        skerry.files().create(DIR + nanos, CreateOptions.defaults().withMtime(time))) {
      writer.write(new byte[1], 0, 1);
    }
    assertEquals(time, skerry.files().stat(DIR + nanos).mtime());
    String printed = cli.succeed("stat", DIR + nanos).replaceAll("(?s).*Modify: ([^\n]*).*", "$1");
    for (String text :
        List.of(time.toString(), printed, "@" + BigDecimal.valueOf(nanos, 9).toPlainString())) {
      cli.succeed("touch", "-d", text, DIR + text);
      assertEquals(time, skerry.files().stat(DIR + text).atime(), text);
    }
  }

  @Test
  void timestampOutOfRangeCreatesNothing() {
    String path = DIR + "out-of-range";
    for (Instant time : List.of(Timestamps.MIN.minusNanos(1), Timestamps.MAX.plusNanos(1))) {
      CreateOptions options = CreateOptions.defaults().withMtime(time);
      assertEquals(
          ErrorCode.INVALID_ARGUMENT,
          assertThrows(SkerryException.class, () -> skerry.files().create(path, options))
              .errorCode());
      String error = cli.run(List.of("touch", "-d", time.toString(), path)).err();
      assertTrue(error.contains("out of range"), error);
    }
    assertThrows(SkerryException.class, () -> skerry.files().stat(path));
  }

  @Test
  void idsAreUnsigned() {
    String path = DIR + "owned";
    cli.succeed("touch", path);
    cli.succeed("chown", "4294967294:2147483648", path);
    assertEquals(1, cli.run(List.of("chown", "4294967295", path)).exitCode());
    assertEquals("4294967294 2147483648", cli.succeed("stat", "-c", "%u %g", path).strip());
    assertTrue(cli.succeed("stat", "--json", path).matches("(?s).*\"uid\": ?4294967294.*"));
    cli.succeed("setfacl", "-m", "u:4000000000:r,u:77:r", path);
    assertTrue(cli.succeed("getfacl", path).contains("user:77:r--\nuser:4000000000:r--"));
    assertTrue(
        cli.succeed("user", "create", "large-id", "--uid", "3000000001")
            .contains("uid 3000000001"));
    assertTrue(cli.succeed("user", "impersonate", "large-id", "all").contains("1-4294967294"));
  }

  @Test
  void linkTextIsExactOrRejected(LocalCluster cluster) throws Exception {
    cli.succeed("ln", "-s", "a//b/", DIR + "link");
    try (var nio =
        FileSystems.newFileSystem(
            URI.create("skerry://attribute-range/"),
            Map.of("client", cluster.config("admin", "a")))) {
      Files.createSymbolicLink(
          nio.getPath(DIR + "again"), Files.readSymbolicLink(nio.getPath(DIR + "link")));
    }
    assertEquals(
        "a//b/",
        skerry.files().stat(DIR + "again", LinkPolicy.NO_FOLLOW).linkTarget().orElseThrow());
    assertThrows(
        SkerryException.class,
        () -> skerry.files().createSymbolicLink(DIR + "bad", "a" + Character.MIN_SURROGATE));
  }
}
