package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.VersionStatus;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Tests file versions through the CLI and the library.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
final class VersionCommandsTest {
  @TempDir Path home;

  private String succeed(String line) {
    return new CliRun(home).succeed(line.split(" "));
  }

  private void assertFails(String line, String message) {
    CliRun.Result result = new CliRun(home).run(List.of(line.split(" ")));
    assertEquals(1, result.exitCode(), line);
    assertTrue(result.err().contains(message), result::err);
  }

  private void createNamespace(LocalCluster cluster, String name) throws IOException {
    CliRun.of(cluster, home, List.of("alice", "bob", "admin"));
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().createNamespace(TestNamespaces.plain(name).withOwner("alice").withMode(0777));
    }
    succeed("--as admin namespace set " + name + " versions=10 versions-max-age=1d");
  }

  private void put(String user, String path, String text) throws IOException {
    Path local = Files.writeString(home.resolve("upload"), text);
    succeed("--as " + user + " put -f " + local + " " + path);
  }

  @Test
  void listSaysWhenVersionsAreOff(LocalCluster cluster) throws Exception {
    createNamespace(cluster, "unversioned");
    succeed("--as admin namespace set unversioned versions=disabled --force");
    assertFails("version list /unversioned/f", "versions are off in /unversioned");
  }

  @Test
  void listsComparesAndRestores(LocalCluster cluster) throws Exception {
    createNamespace(cluster, "drafts");
    put("bob", "/drafts/f", "a\nb\n");
    put("alice", "/drafts/f", "a\nc");
    JsonNode listed = new ObjectMapper().readTree(succeed("version list --json /drafts/f"));
    assertEquals(List.of("alice", "bob"), listed.findValuesAsString("author"));
    assertEquals(List.of("true", "false"), listed.findValuesAsString("current"));
    String second = listed.get(0).get("id").stringValue();
    String first = listed.get(1).get("id").stringValue();

    assertEquals("a\nb", succeed("version cat /drafts/f " + first));
    assertEquals(
        List.of(
            "--- /drafts/f\t" + first,
            "+++ /drafts/f\t" + second,
            "@@ -1,2 +1,2 @@",
            " a",
            "-b",
            "+c",
            "\\ No newline at end of file"),
        succeed("version diff /drafts/f " + first).lines().toList());
    assertEquals("", new CliRun(home).run(List.of("version", "list", "/drafts/f")).err());
    assertFails("version cat /drafts/f 1-1", "No such version");
    assertFails("version list /drafts/missing", "No such file");
    assertFails("version list /drafts/missing", "run skerry version list /drafts");
    assertFails("--as admin namespace set drafts versions=1", "--force");

    succeed("chmod 600 /drafts/f");
    succeed("ln -s ../f /drafts/link");
    succeed("version restore /drafts/link " + first);
    assertEquals("", succeed("version diff /drafts/f " + first));
    assertEquals("a\nc", succeed("version cat /drafts/f " + second));
    assertFails("--as bob version cat /drafts/f " + first, "Permission denied");

    put("alice", "/drafts/f", "\0");
    assertTrue(succeed("version diff /drafts/f " + first).matches("Binary files .* differ"));
    put("alice", "/drafts/f", "x\n".repeat(3 << 20));
    assertTrue(succeed("version diff /drafts/f " + first).matches("Files .* too large .*"));
    succeed("version purge /drafts/f");
    assertFails("version cat /drafts/f " + first, "No such version");
  }

  @Test
  void restoresADeletedFileWithItsLastPermissions(LocalCluster cluster) throws Exception {
    createNamespace(cluster, "ledgers");
    try (Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      String path = "/ledgers/d/e/f";
      files.createDirectories("/ledgers/d/e", 0755);
      byte[] original = Contents.of(1, 300_000);
      Contents.write(files, path, original);
      String id = files.stat(path).versionId();
      try (FileEditor editor = files.edit(path, CreateOptions.defaults().updating())) {
        for (int i = 0; i < 3; i++) {
          editor.write(i, new byte[1], 0, 1);
          editor.sync();
        }
        editor.truncate(5);
      }
      files.setMode(path, 0640);
      files.deleteTree("/ledgers/d");
      assertTrue(succeed("version list /ledgers").endsWith("(deleted)"));
      assertTrue(succeed("version list /ledgers/d/").contains("e/"));
      JsonNode names = new ObjectMapper().readTree(succeed("version list --json /ledgers/d/e"));
      assertEquals(List.of("f"), names.findValuesAsString("name"));
      assertEquals(
          List.of(5L, 300_000L),
          files.versions().list(path).stream().map(VersionStatus::size).toList());

      assertEquals(0640, files.versions().restore(path, id).mode());
      assertArrayEquals(original, Contents.read(files, path));
      assertEquals(3, files.versions().list(path).size());
      succeed("--as admin fsck");

      succeed("rm -r --skip-trash /ledgers/d");
      assertFails("version list " + path, "No such file");
    }
  }

  @Test
  void memberRestoresAnothersDeletedFileWithItsAcl(LocalCluster cluster) throws Exception {
    createNamespace(cluster, "members");
    succeed("setfacl -m d:u:bob:rwx,d:g::-,d:o::- /members");
    put("alice", "/members/f", "text");
    succeed("rm /members/f");
    String id =
        new ObjectMapper()
            .readTree(succeed("version list --json /members/f"))
            .get(0)
            .get("id")
            .stringValue();

    succeed("--as bob version restore /members/f " + id);
    assertEquals("bob:660", succeed("stat -c %U:%a /members/f"));
    put("alice", "/members/f", "edited");
    assertEquals("edited", succeed("--as bob cat /members/f"));
  }

  @Test
  void recreatedParentsStayPrivateInAShare(LocalCluster cluster) throws Exception {
    createNamespace(cluster, "reopened");
    succeed("mkdir -p /reopened/team/private");
    succeed("share add /reopened/team user:bob --write");
    succeed("chmod 700 /reopened/team/private");
    String file = "/reopened/team/private/f";
    put("alice", file, "secret");
    succeed("rm -r /reopened/team/private");
    String id =
        new ObjectMapper()
            .readTree(succeed("version list --json " + file))
            .get(0)
            .get("id")
            .stringValue();

    succeed("version restore " + file + " " + id);
    assertEquals("secret", succeed("cat " + file));
    assertFails("--as bob cat " + file, "Permission denied");
  }
}
