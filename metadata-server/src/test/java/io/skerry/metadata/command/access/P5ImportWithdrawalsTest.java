package io.skerry.metadata.command.access;

import static io.skerry.metadata.command.withdrawal.RootFixture.ADMIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.identity.CreateUserGroup;
import io.skerry.metadata.command.identity.RevokeUser;
import io.skerry.metadata.command.identity.SetUserGroups;
import io.skerry.metadata.command.policy.GrantRole;
import io.skerry.metadata.command.withdrawal.RootFixture;
import io.skerry.metadata.command.withdrawal.WithdrawShare;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.model.withdrawal.WithdrawalMark;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.metadata.model.withdrawal.WithdrawalSegment;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// P5: withdrawals cross a mirror link in both directions, within the partner's authority.
class P5ImportWithdrawalsTest {
  private final AtomicLong clock = new AtomicLong(1_000_000);
  private final RootFixture primary = RootFixture.of("a", FormatLevel.NEWEST, clock);
  private final RootFixture replica = RootFixture.of("b", FormatLevel.NEWEST, clock);
  private final long pairedMillis;

  /// The replica has its own bob, so the primary's is `bob.a` there.
  P5ImportWithdrawalsTest() {
    primary.ok(new CreateUserGroup(ADMIN, "team", 0, MentionedIds.NONE));
    primary.createUser("bob", "team");
    replica.createUser("bob");
    replica.ok(new GrantRole(ADMIN, "data", "everybody", NamespaceRole.NONE));
    pairedMillis = replica.tick();
    sendAccounts();
  }

  private void sendAccounts() {
    AccountExport export = AccountExport.of(primary.store(), primary.namespace(), Set.of(), "b");
    primary.ok(new RecordExport("b", export.unrecorded()));
    Map<Integer, List<AccountKey>> groups = new TreeMap<>();
    export.accounts().stream()
        .filter(CarriedAccount::isGroup)
        .forEach(it -> groups.put(it.id(), it.keys()));
    replica.ok(
        new ImportAccounts(
            replica.tick(),
            new ImportAccounts.Partner("a", "a", _ -> false, true),
            export.accounts().stream().sorted(CarriedAccount.IMPORT_ORDER).toList(),
            groups,
            MentionedIds.NONE));
  }

  /// Sends the log in pages of two entries, and returns the notices.
  private List<String> send(RootFixture from, RootFixture to, MirrorConfig.Role role)
      throws RejectedException {
    ImportWithdrawals.Link link = link(role, from);
    List<String> notices = new ArrayList<>();
    while (true) {
      WithdrawalPosition received =
          WithdrawalLog.mark(to.store(), WithdrawalMark.received(1, link.id()));
      WithdrawalSegment page = CarriedWithdrawals.export(from.store(), link(role, to), received, 2);
      if (page.to().equals(received)) {
        return notices;
      }
      notices.addAll(to.ok(new ImportWithdrawals(to.tick(), link, page)).stepErrors());
    }
  }

  private ImportWithdrawals.Link link(MirrorConfig.Role role, RootFixture partner) {
    var peer = new MirrorConfig.Peer(partner.store().clusterIdentity().cluster(), "data", "site");
    return new ImportWithdrawals.Link(1, "link", role, peer, pairedMillis);
  }

  private List<String> exchange() throws RejectedException {
    List<String> notices = new ArrayList<>(send(replica, primary, MirrorConfig.Role.PRIMARY));
    notices.addAll(send(primary, replica, MirrorConfig.Role.REPLICA));
    sendAccounts();
    return notices;
  }

  private void assertSettles() throws RejectedException {
    List<WithdrawalSegment> before = List.of(primary.log(), replica.log());
    assertEquals(List.of(), exchange());
    assertEquals(before, List.of(primary.log(), replica.log()));
  }

  @Test
  void theReplicaWithdrawsAtThePrimaryAndALaterGrantHolds() throws RejectedException {
    Credential laptop = primary.add("bob", CredentialKind.DEVICE, "");
    replica.ok(new WithdrawShare(replica.tick(), 5));
    replica.ok(new SetUserGroups(ADMIN, "bob.a", List.of()));
    replica.ok(new RevokeUser(replica.tick(), ADMIN, "bob.a"));
    assertEquals(List.of(), exchange());
    assertTrue(new RootGroupSnapshot(1, primary.store()).isShareWithdrawn(5));
    assertEquals(List.of(), primary.user("bob").groups());
    assertFalse(primary.has(laptop));
    assertSettles();

    Credential next = primary.add("bob", CredentialKind.DEVICE, "");
    primary.ok(new SetUserGroups(ADMIN, "bob", List.of("team")));
    assertEquals(List.of(), exchange());
    assertSettles();
    assertTrue(primary.has(next));
    assertEquals(
        List.of(1, 1),
        List.of(primary.user("bob").groups().size(), replica.user("bob.a").groups().size()));
  }

  @Test
  void thePartnerReturnsWhatARolledBackPrimaryLost() throws RejectedException {
    primary.ok(new GrantRole(ADMIN, "data", "user:bob", NamespaceRole.WRITER));
    Credential key = primary.add("bob", CredentialKind.S3_KEY, "");
    RootFixture old = primary.copy();
    primary.revoke(key);
    primary.ok(new GrantRole(ADMIN, "data", "user:bob", NamespaceRole.NONE));
    assertEquals(List.of(), exchange());

    assertEquals(List.of(), send(replica, old, MirrorConfig.Role.PRIMARY));
    assertFalse(old.has(key));
    assertEquals(primary.namespace().roles(), old.namespace().roles());
  }

  @Test
  void otherAccountsAndAdministratorsAreOutOfReach() throws RejectedException {
    replica.ok(new RevokeUser(replica.tick(), ADMIN, "bob"));
    assertEquals(List.of(), exchange());
    assertEquals(0, primary.user("bob").revokedAtMillis());
    assertEquals(
        Roles.OPEN, primary.namespace().roles(), "the replica was closed before the pairing");

    Credential device = primary.add("bob", CredentialKind.DEVICE, "").withRole(Role.ADMIN);
    primary.put(device);
    replica.ok(new RevokeUser(replica.tick(), ADMIN, "bob.a"));
    List<String> notices = exchange();
    assertTrue(notices.getFirst().endsWith("skerry user revoke bob"), notices::toString);
    assertTrue(primary.has(device));
  }
}
