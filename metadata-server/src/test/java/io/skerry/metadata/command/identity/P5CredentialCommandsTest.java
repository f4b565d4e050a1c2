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
import io.skerry.metadata.command.deletion.UnregisterNamespace;
import io.skerry.metadata.command.policy.CreateNamespace;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Activity;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.RevokedCredential;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.keys.ActiveMasterKey;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.types.WorkloadClaims;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// P5: credentials are created within the limits of their creator, and revoked singly.
class P5CredentialCommandsTest {
  private static final Caller ADMIN = new Caller("admin/admin", 0, 0, List.of(), true);
  private static final Caller ALICE = new Caller("user/alice", 1000, 1000, List.of(), false);
  private static final Caller BOB = new Caller("user/bob", 1001, 1001, List.of(), false);
  private static final String FIRST_ADMIN = Credential.initialDeviceId(7);
  private static final TokenScope DIRECTORY = new TokenScope(false, "demo", 17);

  private final MemoryStore root = new MemoryStore();
  private int serial;

  @BeforeEach
  void bootstrap() {
    List<Secret> secrets = List.of(new Secret(Secret.Kind.MAC, 1, new byte[40]));
    runOk(new Bootstrap("home", 7, FormatLevel.NEWEST, 1, secrets, "admin", ""));
    runOk(new CreateUser(ADMIN, "alice", 1000, List.of()));
    runOk(new CreateUser(ADMIN, "bob", 1001, List.of()));
    runOk(
        new CreateNamespace(
            ADMIN,
            "demo",
            "",
            "",
            0,
            0,
            0,
            new WrappedKey(1, new byte[40]),
            NamespaceSettings.EMPTY,
            /* dedicatedGroup= */ false,
            new VoterLiveness(List.of(), List.of()),
            NamespaceRole.WRITER));
  }

  @Test
  void joinCreatesOneDeviceThatARetryCannotRevive() {
    byte[] hash = invite(Role.USER, "alice", DIRECTORY, FIRST_ADMIN);
    RedeemToken join = new RedeemToken(hash, new byte[] {1}, 5, "laptop");
    runOk(join);
    runOk(join);
    List<Credential> devices = root.scanAll(Credential.of(CredentialKind.DEVICE, "alice"));
    assertEquals(
        List.of(new CredentialTerms("laptop", DIRECTORY, FIRST_ADMIN)),
        devices.stream().map(Credential::terms).toList());

    runOk(revoke(ALICE, "", devices.getFirst()));
    runOk(join);
    assertFalse(exists(devices.getFirst()));
  }

  @Test
  void activityOnlyAdvancesAndDisappearsWithItsCredentialOrUser() {
    Credential old = device(Role.USER, "alice", TokenScope.FULL, "");
    Credential next = device(Role.USER, "alice", TokenScope.FULL, "");
    Credential link = create(ALICE, link("alice"));

    runOk(new RecordActivity(List.of(use(old, 20), use(old, 10), use(link, 30))));
    assertEquals(Set.of(use(old, 20), use(link, 30), Activity.ofUser("alice", 20)), activity());

    runOk(revoke(ALICE, "", old));
    runOk(new RecordActivity(List.of(use(next, 40), use(old, 50))));
    assertEquals(Set.of(use(next, 40), use(link, 30), Activity.ofUser("alice", 40)), activity());

    runOk(new DeleteUser(60, ADMIN, "alice"));
    runOk(new RecordActivity(List.of(use(next, 70), Activity.ofUser("alice", 70))));
    assertEquals(Set.of(), activity());
  }

  private static Activity use(Credential it, long atMillis) {
    return new Activity(it.name(), Optional.of(it.kind()), it.id(), atMillis);
  }

  private Set<Activity> activity() {
    return Set.copyOf(root.scanAll(Activity.of("alice")));
  }

  @Test
  void hostNameWithControlCharactersIsDropped() {
    runOk(
        new RedeemToken(invite(Role.USER, "bob", TokenScope.FULL, ""), new byte[1], 5, "a\033[2J"));
    assertEquals(
        "", root.scanAll(Credential.of(CredentialKind.DEVICE, "bob")).getFirst().terms().note());
  }

  @Test
  void revokingADeviceRevokesWhatItCreatedButNoDeviceOfAnotherUser() {
    Credential lost = device(Role.ADMIN, "admin", TokenScope.FULL, FIRST_ADMIN);
    Credential invited = device(Role.USER, "alice", TokenScope.FULL, lost.id());
    byte[] unused = invite(Role.ADMIN, "bob", TokenScope.FULL, lost.id());
    byte[] otherInvitation = invite(Role.USER, "bob", TokenScope.FULL, FIRST_ADMIN);
    Credential forBob = create(ADMIN, key("bob", TokenScope.FULL, lost.id()));
    Credential token = create(ADMIN, token("admin", lost.id(), 0, 900));
    Credential other = create(ALICE, key("alice", TokenScope.FULL, invited.id()));

    runOk(revoke(ADMIN, FIRST_ADMIN, lost));

    assertEquals(Set.of(lost.id(), forBob.id(), token.id()), revokedIds());
    assertFalse(exists(lost) || exists(forBob) || exists(token));
    assertTrue(exists(invited) && exists(other));
    assertTrue(root.get(Token.key(unused)).isEmpty());
    assertTrue(root.get(Token.key(otherInvitation)).isPresent());
    // Requests that the device had in flight.
    assertRejected(
        ErrorCode.NOT_PERMITTED,
        new CreateCredential(ADMIN, key("bob", TokenScope.FULL, lost.id())));
    assertRejected(
        ErrorCode.NOT_PERMITTED, invitation(Role.ADMIN, "bob", TokenScope.FULL, lost.id()));
  }

  @Test
  void anAdministratorsDeviceAlwaysRemains() {
    Credential first = root.scanAll(Credential.of(CredentialKind.DEVICE, "admin")).getFirst();
    Credential second = device(Role.ADMIN, "admin", TokenScope.FULL, FIRST_ADMIN);
    Credential privileged = device(Role.ADMIN, "alice", TokenScope.FULL, FIRST_ADMIN);

    assertRejected(ErrorCode.NOT_PERMITTED, revoke(ADMIN, first.id(), first));
    assertRejected(ErrorCode.NOT_PERMITTED, revoke(ALICE, "", privileged));
    runOk(revoke(ADMIN, second.id(), first));
    assertRejected(ErrorCode.NOT_PERMITTED, revoke(ADMIN, first.id(), second));
  }

  @Test
  void limitedDeviceCreatesNothingWider() {
    String id = device(Role.USER, "alice", DIRECTORY, "").id();
    for (TokenScope wider :
        List.of(
            TokenScope.FULL,
            new TokenScope(true, ""),
            new TokenScope(true, "demo"),
            new TokenScope(false, "demo", 18))) {
      assertRejected(
          ErrorCode.PERMISSION_DENIED, new CreateCredential(ALICE, key("alice", wider, id)));
    }
    create(ALICE, key("alice", DIRECTORY, id));
    create(ALICE, key("alice", new TokenScope(true, "demo", 17), id));

    String reader = device(Role.USER, "alice", new TokenScope(true, ""), "").id();
    assertRejected(
        ErrorCode.PERMISSION_DENIED, new CreateCredential(ALICE, key("alice", DIRECTORY, reader)));
    create(ALICE, key("alice", new TokenScope(true, "demo", 17), reader));
  }

  @Test
  void invalidScopesAreRejected() {
    assertRejected(ErrorCode.INVALID_ARGUMENT, invitation(Role.ADMIN, "alice", DIRECTORY, ""));
    assertRejected(
        ErrorCode.NOT_FOUND, invitation(Role.USER, "alice", new TokenScope(false, "nowhere"), ""));
    for (TokenScope scope :
        List.of(
            new TokenScope(false, "", 17),
            new TokenScope(false, "demo", -1),
            new TokenScope(false, "demo", new InodeId(17).inView(3).value()))) {
      assertRejected(
          ErrorCode.INVALID_ARGUMENT, new CreateCredential(ALICE, key("alice", scope, "")));
    }
  }

  @Test
  void onlyOwnerOrAdministratorCreatesAndRevokes() {
    Credential token = token("alice", "", 0, 900);
    assertRejected(ErrorCode.NOT_PERMITTED, new CreateCredential(BOB, token));
    assertRejected(ErrorCode.NOT_FOUND, new CreateCredential(ADMIN, token("nobody", "", 0, 9)));
    create(ALICE, token);
    assertRejected(ErrorCode.NOT_PERMITTED, revoke(BOB, "", token));
    runOk(revoke(ALICE, "", token));
    assertRejected(ErrorCode.NOT_FOUND, revoke(ALICE, "", token));
  }

  @Test
  void tokensAreLimitedByExpiryAndCount() {
    assertRejected(
        ErrorCode.INVALID_ARGUMENT, new CreateCredential(ALICE, token("alice", "", 9, 9)));
    runOk(state -> {
      for (int i = 0; i < CreateCredential.MAX_TOKENS; i++) {
        state.put(token("alice", "", 500, 900));
      }
      return Outcome.done();
    });
    assertRejected(
        ErrorCode.QUOTA_EXCEEDED, new CreateCredential(ALICE, token("alice", "", 899, 1_000)));
    create(ALICE, key("alice", TokenScope.FULL, ""));
    Credential last = create(ALICE, token("alice", "", 900, 1_000));
    assertEquals(List.of(last), root.scanAll(Credential.of(CredentialKind.TOKEN)));
  }

  @Test
  void revocationIsRetainedUntilItsCertificatesExpire() {
    Credential device = device(Role.USER, "alice", TokenScope.FULL, "");
    runOk(revoke(ALICE, "", device));
    runOk(revoke(ALICE, "", create(ALICE, key("alice", TokenScope.FULL, ""))));

    String second = revokeKeyAfter(Duration.ofHours(2));
    assertEquals(Set.of(device.id(), second), revokedIds());
    String third = revokeKeyAfter(Duration.ofDays(91));
    assertEquals(Set.of(third), revokedIds());
  }

  private String revokeKeyAfter(Duration time) {
    Credential key = create(ALICE, key("alice", TokenScope.FULL, ""));
    runOk(new RevokeCredential(time.toMillis(), ALICE, "", Optional.of(key.key())));
    return key.id();
  }

  @Test
  void credentialsEndWithTheirUserButAGatewayOfTheSameNameRemains() {
    Credential gateway = device(Role.GATEWAY, "alice", TokenScope.FULL, "");
    byte[] pendingGateway = invite(Role.GATEWAY, "alice", TokenScope.FULL, "");
    Credential bobs = create(BOB, key("bob", TokenScope.FULL, ""));
    List<Credential> alices =
        List.of(
            device(Role.OPERATOR, "alice", TokenScope.FULL, ""),
            create(ALICE, key("alice", TokenScope.FULL, "")),
            create(ALICE, token("alice", "", 0, 900)));

    runOk(new RevokeUser(9, ADMIN, "alice"));
    assertTrue(alices.stream().noneMatch(this::exists));
    assertTrue(exists(gateway) && exists(bobs) && root.get(Token.key(pendingGateway)).isPresent());
    runOk(new DeleteUser(9, ADMIN, "bob"));
    assertFalse(exists(bobs));
  }

  @Test
  void credentialsEndWithTheirNamespace() {
    Credential device = device(Role.USER, "alice", DIRECTORY, "");
    Credential unlimited = create(ALICE, key("alice", TokenScope.FULL, ""));
    byte[] invitation = invite(Role.USER, "bob", DIRECTORY, "");

    runOk(new UnregisterNamespace(9, new DeletedNamespace(1, "demo", 1)));

    assertEquals(Set.of(device.id()), revokedIds());
    assertTrue(exists(unlimited) && root.get(Token.key(invitation)).isEmpty());
  }

  @Test
  void keyWrappedBeforeAMasterKeyRotationIsRetried() {
    runOk(state -> {
      state.put(new ActiveMasterKey(2, "next", 1));
      return Outcome.done();
    });
    assertRejected(ErrorCode.RETRY, new CreateCredential(ALICE, key("alice", TokenScope.FULL, "")));
  }

  @Test
  void endpointCannotInjectConfiguration() {
    RowKey<Credential> gateway = device(Role.GATEWAY, "s3", TokenScope.FULL, "").key();
    runOk(new RegisterGateway(1, gateway, "http://[::1]:9000", "", false));
    runOk(new RegisterGateway(1, gateway, "https://s3.example.com/files", "", false));
    for (String url :
        List.of("", "ftp://a", "https://a\ncredential_process = sh", "http://$(id)")) {
      assertRejected(ErrorCode.INVALID_ARGUMENT, new RegisterGateway(1, gateway, url, "", false));
    }
    assertRejected(
        ErrorCode.INVALID_ARGUMENT,
        new RegisterGateway(1, gateway, "https://a", "-----BEGIN PRIVATE KEY-----", false));
  }

  @Test
  void gatewayKeepsItsKindOfService() {
    for (boolean console : List.of(false, true)) {
      RowKey<Credential> gateway = device(Role.GATEWAY, "gw-" + console, TokenScope.FULL, "").key();
      runOk(new RegisterGateway(1, gateway, "https://first.example", "", console));
      assertRejected(
          ErrorCode.NOT_PERMITTED,
          new RegisterGateway(2, gateway, "https://other.example", "", !console));
      runOk(new RegisterGateway(3, gateway, "https://moved.example", "", console));
    }
  }

  @Test
  void linksAreLimitedPerUser() {
    for (int i = 0; i < CreateCredential.MAX_LINKS; i++) {
      create(ALICE, link("alice"));
    }
    assertRejected(ErrorCode.QUOTA_EXCEEDED, new CreateCredential(ALICE, link("alice")));
    create(BOB, link("bob"));
  }

  private Credential link(String user) {
    String id = "ee%014x".formatted(++serial);
    var terms = new CredentialTerms("", new TokenScope(true, "demo", 17), "");
    var detail = new Credential.Link(id.repeat(4), Optional.empty(), Optional.empty());
    return new Credential(id, Role.USER, user, 0, 900, terms, detail);
  }

  @Test
  void sessionOfAUserLastsWhileItIsUsed() {
    long day = Duration.ofDays(1).toMillis();
    Credential user = session(Role.USER, "alice", "");
    Credential admin = session(Role.ADMIN, "admin", "");
    runOk(new ExtendSession(user.key(), 29 * day));
    runOk(new ExtendSession(admin.key(), day / 4));
    runOk(new ExtendSession(user.key(), 59 * day));

    assertEquals(59 * day, root.get(user.key()).orElseThrow().expiresAtMillis());
    assertEquals(day / 2, root.get(admin.key()).orElseThrow().expiresAtMillis());
  }

  @Test
  void sessionEndsOnlyWithItsOwnUsersDevice() {
    Credential laptop = device(Role.USER, "alice", TokenScope.FULL, FIRST_ADMIN);
    assertEquals("", session(Role.USER, "alice", FIRST_ADMIN).terms().createdBy());
    byte[] hash = new byte[32];
    var terms = new CredentialTerms("", TokenScope.FULL, laptop.id());
    runOk(
        new CreateToken(
            ALICE, hash, Role.USER, "alice", new Node.Location("a", "r1"), 9, 1, terms));
    CreateSession signIn = new CreateSession(hash, "ab".repeat(32), 0, "");
    runOk(signIn);

    runOk(revoke(ALICE, "", laptop));
    runOk(signIn);
    assertEquals(1, root.scanAll(Credential.of(CredentialKind.SESSION)).size());
  }

  @Test
  void usersInviteOnlyThemselvesAndWithinLimits() {
    var location = new Node.Location("a", "r1");
    for (Role role : List.of(Role.ADMIN, Role.OPERATOR, Role.GATEWAY, Role.STORAGE)) {
      assertTrue(
          run(new CreateToken(ALICE, new byte[32], role, "alice", location, 9, 1))
              instanceof Outcome.Rejected);
    }
    assertTrue(
        run(new CreateToken(ALICE, new byte[32], Role.USER, "bob", location, 9, 1))
            instanceof Outcome.Rejected);
    for (int i = 0; i <= BrowserSessions.MAX_SESSIONS; i++) {
      var _ = session(Role.USER, "alice", "");
    }
    runOk(new CreateToken(ALICE, new byte[32], Role.USER, "alice", location, 9, 1));

    assertEquals(
        BrowserSessions.MAX_SESSIONS, root.scanAll(Credential.of(CredentialKind.SESSION)).size());
    assertEquals(20, root.scanAll(Token.all()).size());
  }

  @Test
  void revokedSessionLeavesNoInvitationBehind() {
    Credential stolen = session(Role.USER, "alice", FIRST_ADMIN);
    byte[] own = new byte[32];
    var terms = CredentialTerms.NONE.withCreator(stolen.id());
    runOk(new CreateToken(ALICE, own, Role.USER, "alice", new Node.Location("", ""), 9, 1, terms));
    byte[] fromAdmin = invite(Role.USER, "alice", TokenScope.FULL, FIRST_ADMIN);
    runOk(revoke(ALICE, "", stolen));

    assertRejected(ErrorCode.TOKEN_REFUSED, new CreateSession(own, "aa".repeat(32), 0, ""));
    runOk(new CreateSession(fromAdmin, "bb".repeat(32), 0, ""));
  }

  private Credential session(Role role, String name, String creator) {
    byte[] token = invite(role, name, TokenScope.FULL, creator);
    String hash = "ee%014x".formatted(++serial).repeat(4);
    runOk(new CreateSession(token, hash, 0, "Firefox"));
    return root.get(Credential.key(CredentialKind.SESSION, role, name, Credential.idOf(hash)))
        .orElseThrow();
  }

  @Test
  void aTokenNeverSelectsBindingsWithDifferentScopes() {
    assertRejected(ErrorCode.NOT_PERMITTED, new CreateCredential(ALICE, binding(DIRECTORY, "old")));
    Credential old = create(ADMIN, binding(DIRECTORY, "old"));
    for (Credential other : List.of(binding(TokenScope.FULL, "new"), binding(DIRECTORY, "old"))) {
      assertRejected(ErrorCode.ALREADY_EXISTS, new CreateCredential(ADMIN, other));
    }
    Credential rolledOver = create(ADMIN, binding(DIRECTORY, "new"));
    runOk(revoke(ALICE, "", old));
    assertTrue(exists(rolledOver));
    runOk(new RevokeUser(9, ADMIN, "alice"));
    assertFalse(exists(rolledOver));
  }

  private Credential binding(TokenScope scope, String jwks) {
    var detail = new Credential.Workload(new WorkloadClaims("iss", "aud", "sub"), jwks, "");
    var terms = new CredentialTerms("", scope, "");
    return new Credential(
        "ee%014x".formatted(++serial), Role.USER, "alice", 0, Credential.NEVER, terms, detail);
  }

  private CreateToken invitation(Role role, String name, TokenScope scope, String creator) {
    byte[] hash = new byte[32];
    hash[0] = (byte) ++serial;
    var terms = new CredentialTerms("", scope, creator);
    return new CreateToken(ADMIN, hash, role, name, new Node.Location("a", "r1"), 1_000, 1, terms);
  }

  private byte[] invite(Role role, String name, TokenScope scope, String creator) {
    CreateToken command = invitation(role, name, scope, creator);
    runOk(command);
    return command.hash();
  }

  private Credential device(Role role, String name, TokenScope scope, String creator) {
    byte[] hash = invite(role, name, scope, creator);
    runOk(new RedeemToken(hash, new byte[] {1}, 5));
    return root.get(Token.key(hash)).flatMap(Token::deviceKey).flatMap(root::get).orElseThrow();
  }

  private Credential key(String user, TokenScope scope, String creator) {
    var detail = new Credential.S3Key(new WrappedKey(1, new byte[48]));
    var terms = new CredentialTerms("", scope, creator);
    return new Credential(
        Credential.accessKeyId(++serial), Role.USER, user, 0, Credential.NEVER, terms, detail);
  }

  private Credential token(String user, String creator, long createdAt, long expiresAt) {
    String hash = "ff%014x".formatted(++serial).repeat(4);
    var terms = new CredentialTerms("", TokenScope.FULL, creator);
    return new Credential(
        Credential.idOf(hash),
        Role.USER,
        user,
        createdAt,
        expiresAt,
        terms,
        new Credential.AccessToken(hash, 1));
  }

  private Credential create(Caller caller, Credential credential) {
    runOk(new CreateCredential(caller, credential));
    return credential;
  }

  private static RevokeCredential revoke(Caller caller, String callerDevice, Credential target) {
    return new RevokeCredential(9, caller, callerDevice, Optional.of(target.key()));
  }

  private boolean exists(Credential credential) {
    return root.get(credential.key()).isPresent();
  }

  private Set<String> revokedIds() {
    return root.all(RevokedCredential.class).stream()
        .map(RevokedCredential::id)
        .collect(Collectors.toSet());
  }

  private Outcome run(Command command) {
    Batch batch = new Batch(root);
    Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
    LoggedRows.assertRoundTrip(batch.changes());
    root.commit(root.appliedIndex() + 1, batch.changes());
    return outcome;
  }

  private void runOk(Command command) {
    Outcome outcome = run(command);
    assertTrue(outcome instanceof Outcome.Done, outcome::toString);
  }

  private void assertRejected(ErrorCode code, Command command) {
    assertEquals(code, assertInstanceOf(Outcome.Rejected.class, run(command)).code());
  }
}
