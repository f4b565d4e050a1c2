package io.skerry.metadata.query;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.MakeSymbolicLink;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.TokenScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class FindNamesTest {
  private static final List<Integer> MODES = List.of(0755, 0755, 0755, 0700, 0711, 0744);

  private MetadataFixture fixture = new MetadataFixture();

  private FindNames.Page page(Caller caller, String top, String text, List<Name> cursor, int size)
      throws RejectedException {
    return new FindNames(caller, at(top), text, cursor, size).execute(fixture.store());
  }

  private List<String> find(Caller caller, String top, String text, List<Name> start, int size)
      throws RejectedException {
    List<String> found = new ArrayList<>();
    List<Name> cursor = start;
    do {
      FindNames.Page page = page(caller, top, text, cursor, size);
      for (FindNames.Match match : page.matches()) {
        String path = match.path().stream().map(Name::value).collect(Collectors.joining("/"));
        found.add(top.isEmpty() ? path : top + "/" + path);
      }
      cursor = page.cursor();
    } while (!cursor.isEmpty());
    return found;
  }

  private List<String> find(String text) throws RejectedException {
    return find(ALICE, "", text, List.of(), 100);
  }

  @Test
  void matchesAllWordsInTheNameOnly() throws RejectedException {
    fixture.mkdir(ALICE, "Reports", 0755);
    fixture.createFile(ALICE, "Reports/Budget 2027.ODS", 0644);
    String decomposed = "cafe" + Character.toString(0x301);
    fixture.createFile(ALICE, decomposed, 0644);
    fixture.createFile(ALICE, "a.*", 0644);
    fixture.runOk(new MakeSymbolicLink(1, ALICE, at("link"), "Reports"));

    assertEquals(List.of("Reports/Budget 2027.ODS"), find(" ods  budget "));
    assertEquals(List.of("Reports"), find("report"));
    assertEquals(List.of(decomposed), find("CAFÉ"));
    assertEquals(List.of("a.*"), find(".*"));
    assertEquals(List.of(), find("budget 2028"));
    for (String invalid : List.of(" ", "x".repeat(256))) {
      assertEquals(
          ErrorCode.INVALID_ARGUMENT,
          assertThrows(RejectedException.class, () -> find(invalid)).code());
    }
    assertEquals(
        ErrorCode.NOT_A_DIRECTORY,
        assertThrows(RejectedException.class, () -> page(ALICE, "a.*", "a", List.of(), 9)).code());
  }

  @Test
  void pageIsBoundedByEntriesAndByMatches() throws RejectedException {
    for (int i = 0; i < 300; i++) {
      fixture.createFile(ALICE, "f" + (1_000 + i), 0644);
    }
    FindNames.Page empty = page(ALICE, "", "1299", List.of(), 10);
    assertEquals(new FindNames.Page(List.of(), 0, at("f1009").names()), empty);
    assertEquals(FindNames.MAX_MATCHES, page(ALICE, "", "f", List.of(), 1_000).matches().size());
    assertEquals(300, find(ALICE, "", "f", List.of(), 1_000).size());
  }

  /// Every name contains an `n`, so the search must equal a recursive listing.
  @Test
  void findsExactlyWhatListingsShow() throws RejectedException {
    int partial = 0;
    for (int seed = 0; seed < 60; seed++) {
      Random random = new Random(seed);
      fixture = new MetadataFixture();
      List<String> directories = createTree(random);
      Caller member = member(random, directories);
      List<String> visible = listRecursively(member, "");
      partial += !visible.isEmpty() && visible.size() < 2 * directories.size() ? 1 : 0;
      for (String top : directories) {
        if (list(member, top).isEmpty()) {
          assertThrows(RejectedException.class, () -> page(member, top, "n", List.of(), 9));
        } else {
          assertEquals(
              listRecursively(member, top),
              find(member, top, "n", List.of(), 1 + random.nextInt(9)),
              "seed " + seed);
        }
        if (list(member, "").isPresent()) {
          // A forged cursor may enter a directory that could be listed by its path, and no other.
          for (String path : find(member, "", "n", at(top).names(), 9)) {
            String parent = path.substring(0, Math.max(0, path.lastIndexOf('/')));
            assertTrue(
                listRecursively(member, parent).contains(path), "seed " + seed + ": " + path);
          }
        }
      }
    }
    assertFalse(partial < 20, "too few callers saw a part of the tree: " + partial);
  }

  private List<String> createTree(Random random) {
    List<String> directories = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      String parent = i < 2 ? "" : directories.get(random.nextInt(i)) + "/";
      fixture.mkdir(ALICE, parent + "n" + i, MODES.get(random.nextInt(MODES.size())));
      fixture.createFile(ALICE, parent + "n" + i + "/name", 0600);
      directories.add(parent + "n" + i);
    }
    return directories;
  }

  /// Returns bob with random shares, and sometimes a namespace role or a scope.
  private Caller member(Random random, List<String> directories) {
    List<Share> shares =
        random
            .ints(0, directories.size())
            .distinct()
            .limit(1 + random.nextInt(3))
            .mapToObj(it ->
                new Share(
                    fixture.stat(directories.get(it)).id(),
                    Share.Grantee.user(BOB.uid()),
                    NamespaceRole.READER,
                    ALICE.uid(),
                    Share.Authority.NAMESPACE_OWNER,
                    0))
            .toList();
    NamespaceRole role = random.nextBoolean() ? NamespaceRole.NONE : NamespaceRole.WRITER;
    Namespace namespace =
        fixture
            .store()
            .get(Namespace.key(NAMESPACE))
            .orElseThrow()
            .withRoles(Roles.OPEN.withDefaultRole(role).withShares(shares));
    fixture.runOk(state -> {
      state.put(namespace);
      return Outcome.done();
    });
    long scope = fixture.stat(directories.get(random.nextInt(directories.size()))).id().value();
    TokenScope limit =
        random.nextInt(3) == 0 ? new TokenScope(false, "demo", scope) : TokenScope.FULL;
    return new Caller(BOB.principal(), BOB.uid(), BOB.gid(), BOB.groups(), false, limit)
        .in(fixture.store(), namespace);
  }

  private Optional<List<ListDirectory.Entry>> list(Caller caller, String path) {
    try {
      return Optional.of(
          new ListDirectory(caller, at(path), Optional.empty(), 100, /* namesOnly= */ false)
              .execute(fixture.store())
              .entries());
    } catch (RejectedException e) {
      return Optional.empty();
    }
  }

  private List<String> listRecursively(Caller caller, String directory) {
    List<String> paths = new ArrayList<>();
    for (ListDirectory.Entry entry : list(caller, directory).orElse(List.of())) {
      String path = (directory.isEmpty() ? "" : directory + "/") + entry.name();
      paths.add(path);
      paths.addAll(listRecursively(caller, path));
    }
    return paths;
  }
}
