package io.skerry.testkit.security;

import static io.skerry.testkit.security.TestCredentials.TIMEOUT;
import static io.skerry.testkit.security.TestCredentials.assertRefused;
import static io.skerry.testkit.security.TestCredentials.awaitUnauthenticated;
import static io.skerry.testkit.security.TestCredentials.deviceId;
import static io.skerry.testkit.security.TestCredentials.join;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileReader;
import io.skerry.client.Skerry;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.Credentials;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.LocalHost;
import io.skerry.proto.types.Role;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// P5: a device is revoked singly, together with what was created from it.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class P5DeviceTest {
  private static final int LENGTH = 4_000_000;

  @TempDir Path home;

  @Test
  void lostLaptopIsRevokedWithItsTokensWhileOtherDevicesWork(LocalCluster cluster)
      throws Exception {
    CliRun admin = CliRun.of(cluster, home.resolve("admin"), List.of("admin"));
    admin.succeed("user", "create", "traveler");
    admin.succeed("mkdir", "/demo/traveler");
    admin.succeed("chown", "traveler", "/demo/traveler");
    CliRun desktop = new CliRun(home.resolve("desktop"));
    desktop.succeed("join", admin.succeed("token", "create", "user", "traveler", "--note", "desk"));
    ClientConfig lost = join(cluster, Role.USER, "traveler", home);
    try (Skerry laptop = Skerry.connect(lost.withoutCaches())) {
      NewAccessToken token = laptop.cluster().createAccessToken("", "backup", Duration.ofHours(1));
      Contents.write(laptop.files(), "/demo/traveler/file", Contents.of(1, LENGTH));
      try (Skerry job =
              Skerry.connect(ClientConfig.ofToken(TokenLogin.login(token.text(), TIMEOUT)));
          FileReader reader = laptop.files().open("/demo/traveler/file")) {
        assertEquals(1, reader.read(0, new byte[1], 0, 1));
        String list = desktop.succeed("device", "list");
        assertTrue(list.contains("desk (this device)") && list.contains(LocalHost.name()), list);

        assertEquals(
            List.of(
                "revoked " + deviceId(lost),
                "revoked access token " + token.status().id() + " of traveler (backup)"),
            desktop.succeed("device", "revoke", deviceId(lost)).lines().toList());

        awaitUnauthenticated(() -> laptop.files().stat("/demo/traveler/file"));
        awaitUnauthenticated(() -> reader.read(LENGTH - 10, new byte[1], 0, 1));
        awaitUnauthenticated(() -> job.files().stat("/demo/traveler/file"));
        assertRefused(ErrorCode.UNAUTHENTICATED, () -> laptop.cluster().renewCertificate());
      }
    }
    desktop.succeed("rm", "/demo/traveler/file");
    assertFalse(desktop.succeed("device", "list", "--json").contains(deviceId(lost)));
    String own = desktop.succeed("device", "list").lines().toList().getLast().split(" ", -1)[0];
    assertFails(desktop, "confirm with --yes", "device", "revoke", own);
    desktop.succeed("device", "revoke", "--yes", own);
  }

  @Test
  void limitedDeviceStaysWithinItsLimits(LocalCluster cluster) throws Exception {
    CliRun admin = CliRun.of(cluster, home.resolve("admin"), List.of("admin"));
    admin.succeed("mkdir", "/demo/kiosk");
    String invitation =
        admin.succeed("user", "invite", "kiosk", "--path", "/demo/kiosk", "--read-only");
    CliRun kiosk = new CliRun(home.resolve("kiosk"));
    kiosk.succeed("join", invitation.substring(invitation.lastIndexOf(' ') + 1));
    String unlimited = deviceId(join(cluster, Role.USER, "kiosk", home));

    kiosk.succeed("ls", "/demo/kiosk");
    assertFails(kiosk, "Permission denied", "mkdir", "/demo/kiosk/new");
    assertFails(kiosk, "limited", "token", "create", "access", "--read-only");
    kiosk.succeed("token", "create", "access", "--read-only", "--path", "/demo/kiosk");
    assertTrue(kiosk.succeed("token", "list").contains("/demo/kiosk"));
    assertFalse(kiosk.succeed("device", "list").contains(unlimited));
    assertFails(kiosk, "that you may revoke", "device", "revoke", unlimited);
  }

  @Test
  void usersCannotSeeOrRevokeOthersDevices(LocalCluster cluster) throws Exception {
    String alices = deviceId(cluster.config("alice", "a"));
    String admins = deviceId(cluster.config("admin", "a"));
    try (Skerry bob = cluster.connect("bob");
        Skerry admin = cluster.connect("admin")) {
      Credentials own = bob.cluster().credentials();
      assertRefused(ErrorCode.ROLE_REFUSED, () -> own.list(CredentialKind.DEVICE, "alice"));
      assertRefused(ErrorCode.ROLE_REFUSED, () -> own.listAll(CredentialKind.DEVICE));
      assertRefused(ErrorCode.NOT_FOUND, () -> own.revoke(CredentialKind.DEVICE, alices));

      Credentials all = admin.cluster().credentials();
      List<String> ids =
          all.listAll(CredentialKind.DEVICE).stream().map(CredentialStatus::id).toList();
      assertTrue(ids.containsAll(List.of(alices, admins)), ids::toString);
      assertRefused(ErrorCode.NOT_PERMITTED, () -> all.revoke(CredentialKind.DEVICE, admins));
    }
  }

  private static void assertFails(CliRun cli, String reason, String... arguments) {
    CliRun.Result result = cli.run(List.of(arguments));
    assertTrue(result.exitCode() == 1 && result.err().contains(reason), result::toString);
  }
}
