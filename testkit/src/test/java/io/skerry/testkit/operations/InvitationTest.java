package io.skerry.testkit.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Invites users and joins with the line that is printed.
@ExtendWith(SharedCluster.class)
final class InvitationTest {
  private final CliRun admin;
  private final CliRun laptop;

  InvitationTest(LocalCluster cluster, @TempDir Path homes) throws IOException {
    admin = CliRun.of(cluster, homes.resolve("admin"), List.of("admin", "bob"));
    laptop = new CliRun(homes.resolve("laptop"));
  }

  @Test
  void theLineJoinsOneDevice() {
    CliRun.Result invited = admin.run(List.of("user", "invite", "ines", "--groups", "editors"));
    assertTrue(invited.out().matches("skerry join \\S+\n"), invited::toString);
    for (String note : List.of("created user ines", "created group editors", "loopback")) {
      assertTrue(invited.err().contains(note), invited::toString);
    }
    String token = invited.out().strip().substring("skerry join ".length());

    String joined = laptop.succeed("join", token);
    assertTrue(joined.contains("as ines") && joined.contains("skerry sync add"), joined);
    laptop.succeed("ls", "/");
    assertEquals(1, admin.run(List.of("join", token)).exitCode());
  }

  @Test
  void aNameInUseIsRefusedAndAnotherDeviceIsExplicit() throws IOException {
    admin.succeed("user", "invite", "ivo", "--groups", "authors", "--uid", "47011");
    for (String name : List.of("ivo", "Ivo", "authors")) {
      CliRun.Result refused = admin.run(List.of("user", "invite", name, "--groups", "printers"));
      assertEquals(1, refused.exitCode(), refused::toString);
      assertEquals("", refused.out());
    }
    assertTrue(admin.run(List.of("user", "invite", "ivo")).err().contains("ivo --add-device"));
    assertFalse(admin.succeed("group", "list").contains("printers"));
    assertTrue(admin.succeed("user", "show", "ivo").contains("47011"));
    assertEquals(1, admin.run(List.of("user", "invite", "ivy", "--add-device")).exitCode());
    assertEquals(1, admin.run(List.of("user", "invite", "ivy", "--groups", "No Such")).exitCode());
    admin.succeed("user", "invite", "ivy");

    CliRun.Result again = admin.run(List.of("user", "invite", "ivo", "--add-device", "--json"));
    JsonNode invitation = new ObjectMapper().readTree(again.out());
    assertEquals("[\"authors\"]", invitation.get("groups").toString());
    Instant expiry = Instant.parse(invitation.get("expires").asString());
    assertTrue(expiry.isAfter(Instant.now().plus(Duration.ofDays(6))), expiry::toString);

    String joined = admin.succeed("join", invitation.get("token").asString());
    assertTrue(joined.contains("--as ivo sync add"), joined);
  }

  @Test
  void onlyAnAdministratorInvites() {
    for (String name : List.of("alice", "uninvited")) {
      CliRun.Result refused = admin.run(List.of("--as", "bob", "user", "invite", name));
      assertEquals(1, refused.exitCode(), refused::toString);
      assertEquals("", refused.out());
    }
    assertFalse(admin.succeed("user", "list").contains("uninvited"));
  }
}
