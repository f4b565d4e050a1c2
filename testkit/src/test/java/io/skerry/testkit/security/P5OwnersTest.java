package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.LinkPolicy;
import io.skerry.client.Skerry;
import io.skerry.client.admin.UserAccount;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// P5: files change hands only when an administrator says so.
@ExtendWith(SharedCluster.class)
final class P5OwnersTest {
  private final LocalCluster cluster;
  private final CliRun admin;
  private final Path homes;

  P5OwnersTest(LocalCluster cluster, @TempDir Path homes) throws IOException {
    this.cluster = cluster;
    this.homes = homes;
    admin = CliRun.of(cluster, homes.resolve("admin"), List.of("admin"));
  }

  private CliRun invite(String name) {
    CliRun laptop = new CliRun(homes.resolve(name));
    laptop.succeed(
        "join", admin.succeed("user", "invite", name).strip().substring("skerry join ".length()));
    return laptop;
  }

  @Test
  void aNewAccountGetsNoIdThatAFileMentions() throws IOException {
    try (Skerry client = cluster.connect("admin")) {
      UserAccount last = client.cluster().createUser("owners-last", 0, List.of());
      int highest = client.cluster().createGroup("owners-group", 0).gid();
      // Other tests create accounts meanwhile, so the next ID is one of several.
      List<Integer> next =
          IntStream.rangeClosed(Math.min(last.uid(), highest), Math.max(last.uid(), highest) + 20)
              .boxed()
              .toList();
      client.files().createDirectory("/demo/mentions", 0700);
      for (int id : next) {
        String path = "/demo/mentions/" + id;
        Optional<String> number = Optional.of(Integer.toString(id));
        client.files().createDirectory(path, 0700);
        client.files().setOwner(path, number, number, LinkPolicy.NO_FOLLOW);
      }

      UserAccount user = client.cluster().createUser("owners-next", 0, List.of());
      int gid = client.cluster().createGroup("owners-next-group", 0).gid();
      assertTrue(Collections.disjoint(next, List.of(user.uid(), user.gid(), gid)), user::toString);
    }
  }

  @Test
  void filesFollowANewUidAndThenGoToAnHeir() throws IOException {
    CliRun leaver = invite("owners-leaver");
    CliRun heir = invite("owners-heir");
    admin.succeed("namespace", "create", "owners", "--owner", "owners-leaver");
    leaver.succeed("mkdir", "/owners/private", "/owners/deleted");
    leaver.succeed("chmod", "700", "/owners/private");
    leaver.succeed("snapshot", "create", "owners", "kept");
    leaver.succeed("rm", "-r", "/owners/deleted");

    admin.succeed("user", "set-uid", "owners-leaver", "47021");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> leaver.run(List.of("mkdir", "/owners/private/new")).exitCode() == 0);
    assertTrue(admin.succeed("stat", "/owners/private").contains("47021"));
    assertEquals(
        1, heir.run(List.of("user", "transfer", "owners-leaver", "owners-heir")).exitCode());
    assertEquals(1, heir.run(List.of("ls", "/owners/private")).exitCode());

    admin.succeed("namespace", "grant", "owners", "user:admin", "owner");
    admin.succeed("user", "delete", "owners-leaver", "--yes");
    admin.succeed("user", "transfer", "owners-leaver", "owners-heir");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> heir.run(List.of("ls", "/owners/private")).out().contains("new"));
    heir.succeed("ls", "/owners/.snapshots/kept/private");
    heir.succeed("trash", "restore", "/owners/deleted");
    admin.succeed("namespace", "delete", "owners", "--recursive", "--yes");
  }
}
