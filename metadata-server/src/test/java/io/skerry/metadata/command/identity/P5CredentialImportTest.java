package io.skerry.metadata.command.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.LoggedRows;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.Bootstrap;
import io.skerry.metadata.command.identity.CredentialImportPlanner.Holder;
import io.skerry.metadata.command.identity.CredentialImportPlanner.Link;
import io.skerry.metadata.command.identity.CredentialImportPlanner.ProviderClaim;
import io.skerry.metadata.command.keys.RetireCa;
import io.skerry.metadata.command.policy.CreateNamespace;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialOrigin;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount.Standing;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.ProviderSettings;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// P5: a mirror partner's credentials work only where its links carry them, and stay revoked.
class P5CredentialImportTest {
  private static final Caller ADMIN = new Caller("admin/admin", 0, 0, List.of(), true);
  private static final WrappedKey KEY = new WrappedKey(1, new byte[40]);
  private static final ProviderAccount.Person PERSON =
      new ProviderAccount.Person("https://id", "7");
  private static final long YEAR = Duration.ofDays(365).toMillis();

  private final MemoryStore root = new MemoryStore();
  private final Credential laptop = imported(1, Credential.Device.of("aa"));
  private final Credential token = imported(2, new Credential.AccessToken("bb", 0));
  private long now = 100;

  @BeforeEach
  void bootstrap() {
    List<Secret> secrets =
        List.of(
            new Secret(Secret.Kind.MAC, 1, new byte[40]),
            new Secret(Secret.Kind.CA_CERTIFICATE, 1, new byte[] {1}));
    run(new Bootstrap("b", 7, FormatLevel.NEWEST, 1, secrets, "admin", ""));
    run(new CreateUser(ADMIN, "alice", 0, List.of()));
    for (String name : List.of("data", "s3")) {
      var liveness = new VoterLiveness(List.of(), List.of());
      run(
          new CreateNamespace(
              ADMIN,
              name,
              "",
              "",
              0,
              0,
              0,
              KEY,
              NamespaceSettings.EMPTY,
              /* dedicatedGroup= */ false,
              liveness,
              NamespaceRole.WRITER));
    }
  }

  @Test
  void eachLinkAddsAndWithdrawsOnlyItsOwnNamespace() {
    apply(from("a", "data"), offer(laptop));
    assertEquals(List.of(), plan(from("a", "data"), offer(laptop)));
    apply(from("a", "s3"), offer(laptop));
    assertEquals(Set.of(id("data"), id("s3")), namespaces(laptop));

    apply(from("a", "data"));
    assertEquals(Set.of(id("s3")), namespaces(laptop));
    apply(from("a", "s3"));
    assertEquals(Set.of(), namespaces(laptop));

    apply(from("a", "data"), offer(laptop));
    assertEquals(Set.of(id("data")), namespaces(laptop), "losing a role is no revocation");
  }

  @Test
  void droppedTokenEndsItsCertificatesWithoutWaitingForOtherLinks() {
    apply(from("a", "data"), offer(token));
    apply(from("a", "s3"), offer(token));
    apply(from("a", "data"), offer());

    assertTrue(snapshot().credentials().isCredentialRevoked(token.id()));
    apply(from("a", "s3"), offer(token));
    assertEquals(Set.of(), namespaces(token));
  }

  @Test
  void importedTokenSurvivesTheRetirementOfThisClustersCa() {
    apply(from("a", "data"), offer(token));
    run(new RetireCa(new Secret(Secret.Kind.CA_CERTIFICATE, 1, new byte[] {2}), now));
    assertEquals(Set.of(id("data")), namespaces(token));
  }

  @Test
  void revocationHereOutlastsItsCertificatesAndAnImportInProgress() {
    apply(from("a", "data"), offer(laptop, token));
    var planned = plan(from("a", "s3"), offer(laptop));
    run(new RevokeCredential(now, ADMIN, "", Optional.of(laptop.key())));
    run(new ImportCredentials(now, id("s3"), "a", planned));
    now += YEAR;
    run(new RevokeCredential(now, ADMIN, "", Optional.of(token.key())));
    assertFalse(snapshot().credentials().isCredentialRevoked(laptop.id()));

    apply(from("a", "data"), offer(laptop));
    assertEquals(Set.of(), namespaces(laptop));
  }

  @Test
  void revokedUserGetsOnlyCredentialsThatAreNewer() {
    var planned = plan(from("a", "data"), offer(laptop));
    run(new RevokeUser(laptop.createdAtMillis(), ADMIN, "alice"));
    run(new ImportCredentials(now, id("data"), "a", planned));
    apply(from("a", "data"), offer(laptop, token));
    assertEquals(Set.of(), namespaces(laptop));
    assertEquals(Set.of(id("data")), namespaces(token));
  }

  @Test
  void partnersRevocationEndsWhatTheDeviceCreatedHereAndIsPassedOn() {
    apply(from("a", "data"), offer(laptop));
    var terms =
        new CredentialTerms(
            "", TokenScope.FULL, laptop.id(), CredentialOrigin.inherited(Set.of(id("data"))));
    Credential key = local(terms);
    apply(from("a", "data"), holder("alice", List.of(), Set.of(laptop.id()), Optional.empty()));

    assertEquals(Optional.empty(), root.get(key.key()));
    assertTrue(CredentialRules.wasRevoked(root, laptop) && CredentialRules.wasRevoked(root, key));
  }

  @Test
  void partnerRevokesNeitherAdministratorsNorCredentialsOfOtherNamespaces() {
    Credential key = local(new CredentialTerms("", new TokenScope(false, "s3"), ""));
    Set<String> ids = Set.of(key.id(), Credential.initialDeviceId(7));
    Holder alice = holder("alice", List.of(), ids, Optional.empty());
    Holder admin = holder("admin", List.of(), ids, Optional.empty());
    assertEquals(List.of(), plan(from("a", "data"), alice, admin));

    apply(from("a", "s3"), alice);
    assertEquals(Optional.empty(), root.get(key.key()));
  }

  @Test
  void takenIdNeitherReplacesNorWidensAnotherCredential() {
    apply(from("x", "s3"), offer(laptop.withDetail(Credential.Device.of("cc"))));
    assertEquals(List.of(), plan(from("a", "data"), offer(laptop)));
    // 7 is the ID of the administrator's device.
    assertEquals(List.of(), plan(from("a", "data"), offer(imported(7, laptop.detail()))));
  }

  @Test
  void peerNeitherWithdrawsNorTakesOverWhatAnotherPeerSent() {
    Namespace data = from("a", "data").namespace();
    apply(new Link(data, "a", true), offer(laptop));
    assertEquals(List.of(), plan(new Link(data, "c", true), offer()));
    assertEquals(List.of(), plan(new Link(data, "c", true), offer(laptop)));

    apply(new Link(data, "c", false), offer());
    assertEquals(Set.of(), namespaces(laptop), "a new primary is authoritative for the namespace");
  }

  @Test
  void providerAccountFollowsThePartnerAndGetsALeaseOnlyOnceLinked() {
    apply(from("a", "data"), standing(Standing.NOT_ADMITTED));
    assertTrue(isSuspended(now));
    apply(from("a", "data"), standing(Standing.ADMITTED));
    assertFalse(isSuspended(now + YEAR));

    configureProvider();
    run(new LinkImportedAccounts(now, ADMIN));
    assertFalse(isSuspended(now));
    assertTrue(isSuspended(now + YEAR));

    apply(from("a", "data"), standing(Standing.ADMITTED));
    assertFalse(isSuspended(now + YEAR), "the partner is the primary again");
    run(new RevokeUser(now, ADMIN, "alice"));
    apply(from("a", "data"), standing(Standing.ADMITTED));
    assertTrue(isSuspended(now));
  }

  @Test
  void importedPersonSignsInWithoutAdministrationAndKeepsGroups() {
    run(new CreateUserGroup(ADMIN, "team", 0, MentionedIds.NONE));
    run(new SetUserGroups(ADMIN, "alice", List.of("team")));
    apply(from("a", "data"), standing(Standing.NOT_ADMITTED));
    configureProvider();
    var lease = new ProviderAccount.Lease(now, List.of("staff", "it"), "");
    run(
        new ConfirmSignIn(
            1,
            PERSON,
            "other",
            lease,
            new ConfirmSignIn.Browser("ab".repeat(32), ""),
            MentionedIds.NONE));

    Credential session = root.scanAll(Credential.of(CredentialKind.SESSION, "alice")).getFirst();
    assertEquals(Role.USER, session.role());
    assertEquals(Set.of(id("data")), namespaces(session));
    assertFalse(isSuspended(now));
    assertEquals(1, user("alice").groups().size());
  }

  @Test
  void adoptionNeedsTheProviderAndLiftsTheLimit() {
    apply(
        from("a", "data"),
        holder("alice", List.of(laptop), Set.of(), standing(Standing.ADMITTED).provider()));
    int uid = user("alice").uid();
    var account = LinkedAccount.reserved(uid, List.of(new AccountKey(false, "a", uid)));
    root.commit(root.appliedIndex() + 1, List.of(new Change.Put(account)));
    var adopt = new AdoptAccounts(now, Set.of("a"), List.of(account.key()));
    assertInstanceOf(
        Outcome.Rejected.class,
        new Batch(root).execute(new Submission(ADMIN, Optional.empty(), adopt)));

    configureProvider();
    run(adopt);
    assertTrue(root.get(laptop.key()).orElseThrow().origin().covers(id("s3")));
    assertFalse(isSuspended(now));
    assertTrue(isSuspended(now + YEAR));
    apply(from("c", "data"));
    assertTrue(root.get(laptop.key()).isPresent(), "no later partner withdraws it");
  }

  private void configureProvider() {
    var mapping =
        new ProviderSettings.Mapping("groups", "staff", List.of(), List.of("it"), List.of());
    var settings =
        new ProviderSettings(
            PERSON.issuer(), "skerry", "", List.of(), mapping, ProviderSettings.MAX_LEASE);
    run(
        new ConfigureProvider(
            ADMIN, new IdentityProvider(settings, KEY, "", 1, 1), MentionedIds.NONE));
  }

  private boolean isSuspended(long atMillis) {
    return snapshot().suspension(Role.USER, "alice", atMillis).isPresent();
  }

  private static Credential imported(int number, Credential.Detail detail) {
    var terms =
        new CredentialTerms("", TokenScope.FULL, "", new CredentialOrigin("a", true, Map.of()));
    return new Credential(
        Credential.initialDeviceId(number),
        Role.USER,
        "alice",
        number,
        Credential.NEVER,
        terms,
        detail);
  }

  private Credential local(CredentialTerms terms) {
    var key =
        new Credential(
            Credential.accessKeyId(1),
            Role.USER,
            "alice",
            now,
            Credential.NEVER,
            terms,
            new Credential.S3Key(KEY));
    run(
        new CreateCredential(
            new Caller("user/alice", user("alice").uid(), 0, List.of(), false), key));
    return key;
  }

  private Holder offer(Credential... credentials) {
    return holder("alice", List.of(credentials), Set.of(), Optional.empty());
  }

  private Holder standing(Standing standing) {
    return holder(
        "alice", List.of(), Set.of(), Optional.of(new ProviderClaim(PERSON, standing, 0, 0)));
  }

  private Holder holder(
      String name, List<Credential> offered, Set<String> revoked, Optional<ProviderClaim> claim) {
    User user = user(name);
    return new Holder(
        user,
        user.revokedAtMillis(),
        user.uid() == 0,
        offered,
        Set.of(),
        revoked,
        List.of(),
        claim);
  }

  private User user(String name) {
    return root.get(User.key(name)).orElseThrow();
  }

  private RootGroupSnapshot snapshot() {
    return new RootGroupSnapshot(0, root);
  }

  private int id(String namespace) {
    return snapshot().namespace(namespace).orElseThrow().id();
  }

  private Link from(String partner, String namespace) {
    return new Link(snapshot().namespace(namespace).orElseThrow(), partner, false);
  }

  private Set<Integer> namespaces(Credential credential) {
    return root.get(credential.key())
        .map(it -> it.origin().namespaces().orElseThrow())
        .orElse(Set.of());
  }

  private List<ImportCredentials.Step> plan(Link link, Holder... holders) {
    return new CredentialImportPlanner(root, link, now).plan(List.of(holders));
  }

  private void apply(Link link, Holder... holders) {
    run(new ImportCredentials(now, link.namespace().id(), link.partner(), plan(link, holders)));
  }

  private void run(Command command) {
    Batch batch = new Batch(root);
    Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
    assertInstanceOf(Outcome.Done.class, outcome, outcome::toString);
    LoggedRows.assertRoundTrip(batch.changes());
    root.commit(root.appliedIndex() + 1, batch.changes());
  }
}
