package io.skerry.metadata.rules.path;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.metadata.command.HistoryFixture;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.command.fs.MakeSymbolicLink;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.query.InspectLink;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.query.ListLinks;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Denials;
import io.skerry.metadata.rules.permission.LinkScope;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// P5: the visitor of a share link reaches only its target, and only while its creator can. Alice
/// owns the namespace and all files.
final class P5LinkScopeTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final VersionFixture files = new VersionFixture(fixture);
  private long lastLink;

  P5LinkScopeTest() {
    for (String directory : List.of("up", "up/in", "up/in/sub")) {
      fixture.mkdir(ALICE, directory, 0777);
    }
    files.save("up/in/file", 1, 2);
    files.save("up/in/sub/deep", 3);
    files.save("up/secret", 4);
  }

  private Namespace namespace() {
    return fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow();
  }

  private void setRoles(Roles roles) {
    fixture.runOk(state -> {
      state.put(namespace().withRoles(roles));
      return Outcome.done();
    });
  }

  private InspectLink.Result inspect(Caller creator, String path) throws RejectedException {
    return new InspectLink(creator.in(fixture.store(), namespace()), namespace(), at(path))
        .execute(fixture.store());
  }

  private String bind(InspectLink.Result link) {
    long id = ++lastLink;
    fixture.runOk(state -> {
      Inode target = state.get(link.inode().key()).orElseThrow();
      var bound = new ArrayList<>(target.sharing().links());
      bound.add(new Sharing.Link(id, false));
      state.put(target.withSharing(target.sharing().withLinks(bound)));
      return Outcome.done();
    });
    return Long.toHexString(id);
  }

  private Caller visitor(Caller creator, InspectLink.Result link) {
    return creator
        .visitor(link.scope(), new LinkScope(bind(link), link.file()))
        .in(fixture.store(), namespace());
  }

  private Caller visitor(String path) throws RejectedException {
    return visitor(ALICE, inspect(ALICE, path));
  }

  private FileTarget byId(String path, FileTarget.OpenProof proof) {
    return new FileTarget(NAMESPACE, fixture.stat(path).id(), List.of(), false, proof);
  }

  private long read(Caller caller, FileTarget file) throws RejectedException {
    return new OpenForRead(caller, file, 0, 10, 0).execute(fixture.store()).inode().size();
  }

  private List<String> list(Caller caller, FileTarget directory) throws RejectedException {
    return new ListDirectory(caller, directory, Optional.empty(), 100, /* namesOnly= */ false)
        .execute(fixture.store()).entries().stream().map(it -> it.name().value()).toList();
  }

  private static void assertFails(ErrorCode code, Executable query) {
    RejectedException failure = assertThrows(RejectedException.class, query);
    assertEquals(code, failure.code(), failure::text);
  }

  /// The refusal must name neither a path nor a user.
  private void assertHidden(Caller visitor, FileTarget target) {
    Lookup stat = new Lookup(visitor, target);
    assertEquals(
        Denials.ofLink().text(),
        assertThrows(RejectedException.class, () -> stat.execute(fixture.store())).text());
    assertEquals(Optional.empty(), stat.siblings(fixture.store()));
    assertFails(ErrorCode.PERMISSION_DENIED, () -> list(visitor, target));
    assertFails(ErrorCode.PERMISSION_DENIED, () -> read(visitor, target));
  }

  @Test
  void directoryIsTheRootOfAllPathsWhereverItIsMoved() throws RejectedException {
    Caller visitor = visitor("up/in");
    files.move("up/in", "moved");

    assertEquals(List.of("file", "sub"), list(visitor, at("")));
    assertEquals(3, read(visitor, at("sub/deep")));
    assertFails(ErrorCode.NOT_FOUND, () -> read(visitor, at("up/secret")));
    for (String path : List.of("up", "up/secret", "moved/file")) {
      assertHidden(visitor, byId(path, FileTarget.OpenProof.NONE));
    }

    files.delete("moved", /* permanently= */ false);
    assertThrows(RejectedException.class, () -> read(visitor, at("file")));
  }

  @Test
  void symbolicLinksAreNeverFollowed() throws RejectedException {
    fixture.runOk(new MakeSymbolicLink(1, ALICE, at("up/in/out"), ".."));
    fixture.runOk(new MakeSymbolicLink(1, ALICE, at("up/in/abs"), "/demo/up/secret"));
    Caller visitor = visitor("up/in");

    assertFails(ErrorCode.NOT_FOUND, () -> read(visitor, at("out/in/file")));
    for (String name : List.of("out", "abs")) {
      var following = new FileTarget(NAMESPACE, InodeId.ROOT, at(name).names(), true);
      assertFails(
          ErrorCode.NOT_FOUND, () -> new Lookup(visitor, following).execute(fixture.store()));
    }
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> inspect(ALICE, "up/in/abs"));
  }

  @Test
  void historyIsOutsideEvenForAWholeNamespace() throws RejectedException {
    new HistoryFixture(fixture).snapshot("s");
    Caller visitor = visitor("");

    assertEquals(4, read(visitor, at("up/secret")));
    assertHidden(visitor, at(".snapshots"));
    assertHidden(visitor, at(".snapshots/s/up/secret"));
    assertHidden(visitor, byId(".snapshots/s", FileTarget.OpenProof.NONE));
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> inspect(ALICE, ".snapshots/s/up"));
  }

  @Test
  void fileLinkCoversOnlyItsFile() throws RejectedException {
    Caller visitor = visitor("up/in/file");
    FileTarget open = byId("up/in/file", FileTarget.OpenProof.RECENT);

    assertEquals(2, read(visitor, at("file")));
    assertEquals(2, read(visitor, open));
    for (String path : List.of("", "sub", "sub/deep", "absent")) {
      assertHidden(visitor, at(path));
    }

    files.move("up/in/file", "up/in/private");
    files.move("up/in/sub", "up/in/file");
    assertEquals(2, read(visitor, at("file")));
    assertHidden(visitor, at("file/deep"));

    files.delete("up/in/private", /* permanently= */ false);
    assertFails(ErrorCode.NOT_FOUND, () -> read(visitor, at("file")));
    assertThrows(RejectedException.class, () -> read(visitor, open));
  }

  @Test
  void linkLosesWhatItsCreatorLoses() throws RejectedException {
    fixture.mkdir(BOB, "up/bob", 0755);
    fixture.createFile(BOB, "up/bob/own", 0640);
    fixture.createFile(ADMIN, "up/bob/private", 0600);
    InspectLink.Result link = inspect(BOB, "up/bob");

    assertEquals(0, read(visitor(BOB, link), at("own")));
    assertFails(ErrorCode.NOT_FOUND, () -> read(visitor(BOB, link), at("private")));

    setRoles(Roles.OPEN.withDefaultRole(NamespaceRole.NONE));
    assertHidden(visitor(BOB, link), at("own"));
    assertHidden(visitor(BOB, link), at(""));
  }

  @Test
  void onlyOwnersPublishAndOnlyWhatAnOrdinaryUserCanRead() throws RejectedException {
    fixture.mkdir(BOB, "up/bob", 0777);
    fixture.createFile(ALICE, "up/bob/given", 0644);
    fixture.createFile(ALICE, "up/bob/private", 0600);

    assertEquals("/demo/up/bob/given", inspect(BOB, "up/bob/given").scope().path());
    assertFails(ErrorCode.NOT_PERMITTED, () -> inspect(BOB, "up/in"));
    assertFails(ErrorCode.NOT_PERMITTED, () -> inspect(BOB, "up/secret"));
    assertFails(ErrorCode.PERMISSION_DENIED, () -> inspect(BOB, "up/bob/private"));
    assertFails(ErrorCode.PERMISSION_DENIED, () -> inspect(ADMIN, "up/bob/private"));

    setRoles(Roles.OPEN.withDefaultRole(NamespaceRole.READER));
    assertFails(ErrorCode.NOT_PERMITTED, () -> inspect(BOB, "up/bob"));
  }

  @Test
  void usersSeeTheLinksInDirectoriesThatTheyCanList() throws RejectedException {
    fixture.mkdir(ALICE, "closed", 0711);
    files.save("closed/file", 1);
    List<Credential> links = List.of(link("up/in"), link("closed/file"));
    files.move("up/in", "up/renamed");

    assertEquals(List.of("/demo/up/renamed true", "/demo/closed/file true"), listed(ALICE, links));
    assertEquals(List.of("/demo/up/renamed false"), listed(BOB, links));
    setRoles(Roles.OPEN.withDefaultRole(NamespaceRole.NONE));
    assertEquals(List.of(), listed(BOB, links));
  }

  private Credential link(String path) throws RejectedException {
    InspectLink.Result target = inspect(ALICE, path);
    return new Credential(
        bind(target),
        Role.USER,
        "alice",
        0,
        1,
        new CredentialTerms("", target.scope(), ""),
        new Credential.Link("", target.file(), Optional.empty()));
  }

  private List<String> listed(Caller caller, List<Credential> links) {
    return new ListLinks(caller.in(fixture.store(), namespace()), namespace(), links)
        .execute(fixture.store()).stream().map(it -> it.path() + ' ' + it.revocable()).toList();
  }

  @Test
  void visitorsHaveNeitherTheHandlesNorTheLimitsOfTheCreator() throws RejectedException {
    Caller visitor = visitor("up/in");
    Caller other = ALICE.visitor(visitor.scope(), new LinkScope("other", Optional.empty()));

    assertNotEquals(visitor.sessionOwner(), other.sessionOwner());
    String account = Caller.principalOf(visitor.sessionOwner());
    assertEquals(account, Caller.principalOf(other.sessionOwner()));
    assertNotEquals(account, Caller.principalOf(ALICE.sessionOwner()));
  }
}
