package io.skerry.testkit.mirror;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.client.Skerry;
import io.skerry.client.admin.Partners;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.proto.mirror.SignedStatement;
import io.skerry.proto.mirror.SiteStatement;
import io.skerry.proto.mirror.StatementBody;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Handover;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.NamespaceLocation;
import io.skerry.proto.types.PartnerSite;
import io.skerry.testkit.mirror.TwoSites.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// What linked clusters learn about each other, and what the service cannot make them believe.
@Tag("e2e")
class PartnerTest {
  private static TwoSites sites;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    sites = new TwoSites(directory);
  }

  @AfterAll
  static void stop() throws IOException {
    sites.close();
  }

  @Test
  void failoverIsRecordedAtBothSidesAndOutlivesTheLink() throws IOException {
    Path link = sites.mirror("ledger");
    TwoSites.runOnce(link);
    NamespaceLocation before = locate(sites.a(), "ledger");
    assertTrue(before.writable());
    assertEquals(List.of(site(sites.b())), before.partners());
    assertFalse(locate(sites.b(), "ledger").writable());
    assertEquals("/ledger at a", sites.b().link("ledger").peer().describe());

    Instant point = TwoSites.at(sites.b(), link).failover(false).recoveryPoint().orElseThrow();
    Handover handover = locate(sites.b(), "ledger").lastHandover().orElseThrow();
    assertEquals(site(sites.a()).cluster(), handover.from());
    assertEquals(site(sites.b()).cluster(), handover.to());
    MirrorRecoveryPoint kept = handover.recoveryPoint().orElseThrow();
    assertEquals(point, kept.sourceTime());

    sites.startService(link);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> locate(sites.a(), "ledger").handovers().equals(List.of(handover)));
    sites.stopService(link);
    sites.b().admin().cluster().mirrors().delete("ledger", sites.b().link("ledger").id());
    assertEquals(
        new NamespaceLocation("ledger", true, List.of(handover), List.of()),
        locate(sites.b(), "ledger"));
    assertTrue(sites.b().admin().files().exists("/ledger/.snapshots/" + kept.snapshot()));
  }

  @Test
  void serviceCannotAlterReplayOrRedirectStatements() throws Exception {
    LinkDirectory link = LinkDirectory.read(sites.mirror("plans"));
    String otherLink = LinkDirectory.read(sites.mirror("other")).id();
    Partners atB = sites.b().admin().cluster().partners();
    String old = atB.describe("plans", link.id(), "").statement();
    try (Skerry service = Skerry.connect(link.local().config())) {
      Partners atA = service.cluster().partners();
      String own = atA.describe("plans", link.id(), "").statement();
      String misdirected = atB.describe("other", otherLink, "").statement();
      for (String forged : List.of(own, misdirected, withServer(old, "evil.example:7401"))) {
        assertFails(ErrorCode.NOT_PERMITTED, () -> atA.update("plans", link.id(), forged));
      }
      atB.nameSite("lyon");
      sites.b().admin().cluster().keys().rotateCa(Duration.ofHours(1));
      atA.update("plans", link.id(), atB.describe("plans", link.id(), "").statement());
      assertFails(ErrorCode.NOT_PERMITTED, () -> atA.update("plans", link.id(), old));
      String earlier = atB.describe("plans", link.id(), "").statement();
      atB.nameSite("b");
      atA.update("plans", link.id(), atB.describe("plans", link.id(), "").statement());
      assertFails(ErrorCode.VERSION_CONFLICT, () -> atA.update("plans", link.id(), earlier));
    }
    assertEquals(List.of(site(sites.b())), locate(sites.a(), "plans").partners());
  }

  private static String withServer(String text, String server) throws IOException {
    SignedStatement statement = SignedStatement.parseFrom(Base64.getDecoder().decode(text));
    StatementBody body = StatementBody.parseFrom(statement.getBody());
    SiteStatement.Builder payload = SiteStatement.parseFrom(body.getPayload()).toBuilder();
    payload.getSiteBuilder().setJoinServers(0, server);
    ByteString changed =
        body.toBuilder().setPayload(payload.build().toByteString()).build().toByteString();
    return Base64.getEncoder()
        .encodeToString(statement.toBuilder().setBody(changed).build().toByteArray());
  }

  private static void assertFails(ErrorCode code, Executable call) {
    assertEquals(code, assertThrows(SkerryException.class, call).errorCode());
  }

  private static PartnerSite site(Site site) throws IOException {
    return site.admin().cluster().partners().locateNamespaces().site();
  }

  private static NamespaceLocation locate(Site site, String namespace) throws IOException {
    return site.admin().cluster().partners().locateNamespaces().namespaces().stream()
        .filter(it -> it.namespace().equals(namespace))
        .findFirst()
        .orElseThrow();
  }
}
