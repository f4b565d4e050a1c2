package io.skerry.testkit.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.store.ObjectStores;
import io.skerry.store.StoreDescriptor;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.store.StoreProxy.Fault;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `skerry store` against an S3 server and a directory.
@Tag("e2e")
@Requires(Requires.Feature.MINIO)
class StoreCommandsTest {
  private static final String URL = "s3://" + Minio.BUCKET + "/prod";

  @TempDir Path dir;

  @Test
  void addExplainsWhatIsWrongAndRemoveLeavesNothing() throws IOException {
    try (Minio minio = new Minio(dir.resolve("minio"));
        StoreProxy proxy = new StoreProxy(minio.port());
        LocalCluster cluster =
            LocalCluster.start(
                new ClusterSpec(1, 3, 1, "256m"),
                Files.createDirectory(dir.resolve("cluster")),
                server -> {
                  if (server.name().equals("s1")) {
                    server.configure("storeCredentials", dir.resolve("s1").toString());
                  }
                })) {
      CliRun cli = CliRun.of(cluster, dir.resolve("home"), List.of("admin"));
      Path credentials = dir.resolve("cluster/keys/store-credentials");
      String endpoint = "--endpoint=" + proxy.endpoint();
      String wrong = Minio.credentials("default").replace(Minio.SECRET_KEY, "wrong-secret");

      Files.writeString(credentials, wrong);
      assertRefused(cli, "the secret key is wrong", "add", "cold", URL, endpoint);
      Files.writeString(credentials, Minio.credentials("default"));
      explainsWrongLocations(cli, cluster, endpoint);
      proxy.setFault(Fault.READ_ONLY);
      assertRefused(cli, "need the permission s3:PutObject", "add", "cold", URL, endpoint);
      proxy.setFault(Fault.NONE);
      Files.writeString(dir.resolve("s1"), wrong);
      assertRefused(cli, "storage/s1 cannot use store cold", "add", "cold", URL, endpoint);
      assertEquals("[]", cli.succeed("store", "list", "--json"));

      Files.writeString(dir.resolve("s1"), Minio.credentials("default"));
      assertTrue(cli.succeed("store", "add", "cold", URL, endpoint).startsWith("added store cold"));
      assertTrue(cli.succeed("store", "show", "cold").contains("storage/s1: ok"));
      assertRefused(cli, "already exists", "add", "cold", URL + "2", endpoint);
      assertRefused(cli, "same location", "add", "twin", URL, "--endpoint=" + minio.endpoint());
      removesOnlyUnusedStores(cli);
      StoreDescriptor location = StoreDescriptor.ofUrl(URL, minio.endpoint(), "");
      assertEquals(List.of(), ObjectStores.clusters(location, Optional.of(credentials)));
    }
  }

  private void explainsWrongLocations(CliRun cli, LocalCluster cluster, String endpoint) {
    assertRefused(cli, "bucket missing does not exist", "add", "cold", "s3://missing", endpoint);
    assertRefused(
        cli,
        "cannot connect to http://127.0.0.1:1",
        "add",
        "cold",
        URL,
        "--endpoint=http://127.0.0.1:1");
    assertRefused(
        cli,
        "address of an S3 API",
        "add",
        "cold",
        URL,
        "--endpoint=http://" + cluster.statusAddress("m1"));
    assertRefused(cli, "must not contain credentials", "add", "cold", "s3://key:secret@bucket");
    assertRefused(
        cli, "would be lost with it", "add", "nas", "file:" + dir.resolve("cluster/backup"));
  }

  private void removesOnlyUnusedStores(CliRun cli) {
    CliRun.Result added = cli.run(List.of("store", "add", "nas", "file:" + dir.resolve("nas")));
    assertTrue(
        added.exitCode() == 0 && added.err().contains("the server's own disk"), added.toString());
    assertEquals(3, cli.succeed("store", "list").lines().count());
    cli.succeed("namespace", "set", "demo", "store=cold");
    assertRefused(cli, "skerry namespace set demo store=none", "remove", "cold", "--force");
    cli.succeed("namespace", "set", "demo", "store=none");
    cli.succeed("store", "remove", "cold");
    assertRefused(cli, "no such store", "show", "cold");
  }

  private static void assertRefused(CliRun cli, String explanation, String... arguments) {
    CliRun.Result result =
        cli.run(Stream.concat(Stream.of("store"), Stream.of(arguments)).toList());
    assertNotEquals(0, result.exitCode(), result.toString());
    assertTrue(result.err().contains(explanation), result.err());
  }
}
