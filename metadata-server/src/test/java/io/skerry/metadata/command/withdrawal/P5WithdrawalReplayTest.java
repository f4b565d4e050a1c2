package io.skerry.metadata.command.withdrawal;

import static io.skerry.metadata.command.withdrawal.RootFixture.ADMIN;
import static io.skerry.proto.types.CredentialKind.DEVICE;
import static io.skerry.proto.types.CredentialKind.S3_KEY;
import static io.skerry.proto.types.CredentialKind.SESSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.cluster.PauseJob;
import io.skerry.metadata.command.identity.DeleteUser;
import io.skerry.metadata.command.identity.EndBrowserSession;
import io.skerry.metadata.command.identity.LinkAccount;
import io.skerry.metadata.command.identity.RemoveProvider;
import io.skerry.metadata.command.identity.RenewAccount;
import io.skerry.metadata.command.identity.RevokeCredential;
import io.skerry.metadata.command.identity.RevokeUser;
import io.skerry.metadata.command.policy.GrantRole;
import io.skerry.metadata.command.rollback.AcknowledgeRollback;
import io.skerry.metadata.command.rollback.RecordRollback;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.cluster.MirrorGrant;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.rollback.RevocationEntry;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.ProviderSettings;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// P5: what a revocation includes, and what a witness's copy of the log does after a rollback.
class P5WithdrawalReplayTest {
  private static final ProviderAccount.Person PERSON =
      new ProviderAccount.Person("https://id", "7");

  private final RootFixture live = RootFixture.create();

  P5WithdrawalReplayTest() {
    live.createUser("ann");
    live.createUser("bob");
  }

  @Test
  void aDeviceEndsWithAllThatItsUserCreatedFromIt() {
    Credential laptop = live.add("ann", DEVICE, "");
    Credential browser = live.add("ann", SESSION, laptop.id());
    Credential phone = live.add("ann", DEVICE, browser.id());
    Credential key = live.add("ann", S3_KEY, phone.id());
    Token invitation = invite("ann", phone);
    Credential invited = live.add("bob", DEVICE, browser.id());
    Credential bobsKey = live.add("bob", S3_KEY, invited.id());
    RootFixture old = live.copy();

    live.ok(new EndBrowserSession(browser.key(), live.tick()));
    RootFixture signedOut = old.copy();
    signedOut.replay(live.log());
    assertEquals(List.of(false, true), Stream.of(browser, key).map(signedOut::has).toList());

    live.revoke(laptop);
    Credential addedByThief = old.add("ann", DEVICE, laptop.id());
    old.replay(live.log());
    for (RootFixture root : List.of(live, old)) {
      assertTrue(
          Stream.of(laptop, browser, phone, key, invitation, addedByThief).noneMatch(root::has));
      assertTrue(Stream.of(invited, bobsKey).allMatch(root::has));
    }
  }

  @Test
  void aSessionTakesItsUsersInvitationsAlongBeforeTheUpgradeIsFinalized() {
    live.put(live.store().clusterIdentity().withFormatLevel(FormatLevel.INITIAL));
    Credential laptop = live.add("ann", DEVICE, "");
    Token invitation = invite("ann", laptop);
    live.revoke(live.add("ann", SESSION, laptop.id()));
    assertEquals(List.of(true, false), Stream.of(laptop, invitation).map(live::has).toList());
  }

  private Token invite(String user, Credential creator) {
    byte[] hash = new byte[32];
    new Random(live.tick()).nextBytes(hash);
    var terms = CredentialTerms.NONE.withCreator(creator.id());
    var token =
        new Token(
            hash,
            Role.USER,
            user,
            new Node.Location("", ""),
            Long.MAX_VALUE,
            Optional.empty(),
            1,
            terms,
            MirrorGrant.NONE);
    live.put(token);
    return token;
  }

  @Test
  void theDeviceThatRevokesItsParentRemains() {
    Credential lost = live.add("ann", DEVICE, "");
    Credential current = live.add("ann", DEVICE, lost.id());
    Credential key = live.add("ann", S3_KEY, current.id());
    Credential other = live.add("ann", DEVICE, lost.id());
    RootFixture old = live.copy();
    var ann = new Caller("user/ann", live.user("ann").uid(), 0, List.of(), false);
    live.ok(new RevokeCredential(live.tick(), ann, current.id(), Optional.of(lost.key())));
    old.replay(live.log());
    for (RootFixture root : List.of(live, old)) {
      assertEquals(
          List.of(false, true, true, false),
          Stream.of(lost, current, key, other).map(root::has).toList());
    }
  }

  @Test
  void aLateWitnessLeavesWhatWasGrantedAfterTheRollback() {
    Credential before = live.add("ann", DEVICE, "");
    RootFixture old = live.copy();
    live.ok(new GrantRole(ADMIN, "data", "user:bob", NamespaceRole.WRITER));
    live.ok(new GrantRole(ADMIN, "data", "user:bob", NamespaceRole.NONE));
    live.ok(new RevokeUser(live.tick(), ADMIN, "ann"));
    live.createUser("cy");
    live.ok(new DeleteUser(live.tick(), ADMIN, "cy"));

    old.ok(new GrantRole(ADMIN, "data", "user:bob", NamespaceRole.READER));
    old.createUser("cy");
    Credential invited = old.add("ann", DEVICE, "");
    Credential derived = old.add("ann", S3_KEY, before.id());
    old.replay(live.log());

    assertEquals(
        Map.of(old.user("bob").uid(), NamespaceRole.READER), old.namespace().roles().users());
    assertEquals(
        List.of(false, false, true, true),
        Stream.of(before, derived, invited, old.user("cy")).map(old::has).toList());
    assertFalse(old.store().rollback().needsReview());
  }

  @Test
  void aWitnessWithTooFewEntriesLeavesOnlyAdministratorsUntilAnotherHasTheRest() {
    RootFixture old = live.copy();
    live.ok(new RevokeUser(live.tick(), ADMIN, "ann"));
    WithdrawalPosition middle = WithdrawalLog.head(live.store());
    live.ok(new RevokeUser(live.tick(), ADMIN, "bob"));
    old.replay(WithdrawalLog.read(live.store(), middle, 10));

    assertEquals(live.user("bob"), old.user("bob"));
    RootGroupSnapshot rows = new RootGroupSnapshot(1, old.store());
    assertEquals(
        Set.of(Role.USER, Role.OPERATOR, Role.MIRROR),
        Stream.of(Role.values())
            .filter(it -> rows.suspension(it, "ann", 0).isPresent())
            .collect(Collectors.toSet()));
    assertInstanceOf(Outcome.Rejected.class, old.run(new EndReview(MetadataFixture.ALICE)));

    old.replay(live.log());
    assertEquals(live.user("ann"), old.user("ann"));
    assertFalse(old.store().rollback().needsReview());
  }

  @Test
  void aRollbackWithoutALogNeedsAReviewThatNoAcknowledgementEnds() {
    RootFixture old = RootFixture.of("a", FormatLevel.INITIAL, new AtomicLong());
    old.createUser("ann");
    old.ok(new DeleteUser(old.tick(), ADMIN, "ann"));
    assertEquals(List.of(), old.log().entries());
    var proof =
        new RecordRollback(old.tick(), "witness", 1, RecordRollback.Loss.SUPPLIED, List.of());
    old.ok(proof);
    assertInstanceOf(
        Outcome.Rejected.class, old.run(new PauseJob(ADMIN, Job.GC, Duration.ZERO, old.tick())));
    old.ok(new AcknowledgeRollback(old.tick(), ADMIN, /* force= */ true));
    assertTrue(old.store().rollback().needsReview());
    old.ok(new EndReview(ADMIN));
    assertFalse(proof.isNew(old.store()));
  }

  @Test
  void aLostKeyRotationIsListedUntilItIsRepeated() {
    RootFixture old = live.copy();
    live.put(live.namespace().withKey(new byte[40], 2));
    old.replay(live.log());
    assertEquals(
        List.of("skerry key rotate /data"),
        old.store().rollback().lost().stream().map(RevocationEntry::remedy).toList());
    assertInstanceOf(
        Outcome.Rejected.class,
        old.run(new AcknowledgeRollback(old.tick(), ADMIN, /* force= */ false)));
    old.put(old.namespace().withKey(new byte[40], 2));
    assertEquals(List.of(), old.store().rollback().lost());
  }

  @Test
  void aClusterRoleFromTheProviderStaysLowered() {
    configure(List.of("admins", "root"));
    live.put(
        new ProviderAccount(
            PERSON,
            "ann",
            ProviderAccount.Standing.ADMITTED,
            List.of(),
            new ProviderAccount.Lease(live.tick(), List.of("admins"), "token")));
    RootFixture old = live.copy();
    assertEquals(Role.ADMIN, role(old));

    live.ok(new RenewAccount(live.tick(), PERSON, "token", "token", Optional.of(List.of("staff"))));
    configure(List.of("admins"));
    old.replay(live.log());
    assertEquals(Role.USER, role(old));
    assertEquals(provider(live).orElseThrow().settings(), provider(old).orElseThrow().settings());

    live.ok(new RemoveProvider(ADMIN));
    old.replay(live.log());
    assertEquals(Optional.empty(), provider(old));
  }

  private void configure(List<String> admins) {
    var mapping = new ProviderSettings.Mapping("groups", "staff", List.of(), admins, List.of());
    var settings =
        new ProviderSettings(PERSON.issuer(), "c", "", List.of(), mapping, Duration.ofDays(1));
    live.put(new IdentityProvider(settings, MetadataFixture.KEY, "", 1, 1));
  }

  private static Optional<IdentityProvider> provider(RootFixture root) {
    return root.store().get(IdentityProvider.singletonKey());
  }

  private static Role role(RootFixture root) {
    return root.store().get(ProviderAccount.key(PERSON)).orElseThrow().role(provider(root));
  }

  @Test
  void anImportedAccountIsSuspendedWhenItsLeaseEnds() {
    live.put(
        new ImportedProviderAccount(
            "ann", PERSON, ProviderAccount.Standing.ADMITTED, Map.of(1, "b"), 500));
    RootGroupSnapshot rows = new RootGroupSnapshot(1, live.store());
    assertEquals(Optional.empty(), rows.suspension(Role.USER, "ann", 499));
    assertTrue(rows.suspension(Role.USER, "ann", 500).isPresent());

    long now = live.tick();
    live.ok(new LinkAccount(now, ADMIN, "ann", ""));
    rows = new RootGroupSnapshot(2, live.store());
    assertEquals(Optional.empty(), rows.suspension(Role.USER, "ann", now));
    assertTrue(rows.suspension(Role.USER, "ann", now + Duration.ofDays(1).toMillis()).isPresent());
  }

  @Test
  void theLogDropsExpiredCredentials() {
    Credential token = live.add("ann", CredentialKind.TOKEN, "").expiringAt(live.tick());
    Credential key = live.add("ann", S3_KEY, "");
    live.put(token);
    live.revoke(token);
    live.revoke(key);
    live.ok(state -> {
      var fact = new AccessFact.CredentialEnded("0", "ann", Credential.NEVER, false, "");
      WithdrawalLog.record(state, fact, Duration.ofDays(31).toMillis());
      return Outcome.done();
    });
    assertEquals(
        List.of(key.id(), "0"),
        live.log().entries().stream()
            .flatMap(it ->
                it.fact() instanceof AccessFact.CredentialEnded ended
                    ? Stream.of(ended.id())
                    : Stream.empty())
            .toList());
  }
}
