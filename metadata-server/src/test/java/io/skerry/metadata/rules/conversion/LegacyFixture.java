package io.skerry.metadata.rules.conversion;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static io.skerry.metadata.rules.share.ShareFixture.CAROL;
import static io.skerry.proto.types.NamespaceRole.NONE;
import static io.skerry.proto.types.NamespaceRole.READER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.SetAcl;
import io.skerry.metadata.command.share.ConvertShares;
import io.skerry.metadata.command.share.RemoveConvertedShares;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.permission.AccountNames;
import io.skerry.metadata.rules.permission.AclRules;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.rules.share.ShareFixture;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// A namespace at format level 1, whose shares write ACL entries as Skerry 0.1.0 did.
final class LegacyFixture {
  static final int STAFF = 3000;
  static final int INTERNS = 3001;
  static final Caller DAVE = new Caller("user/dave", 1003, 1003, List.of(STAFF, INTERNS), false);
  static final Caller ERIN = new Caller("user/erin", 1004, 1000, List.of(INTERNS), false);
  static final List<Caller> USERS = List.of(ALICE, BOB, CAROL, DAVE, ERIN);

  private static final Accounts ACCOUNTS =
      new Accounts(USERS, AccountNames.NUMERIC, it -> it.hashCode() * 2L + 1);

  final MetadataFixture fixture = new MetadataFixture();
  final ShareFixture files = new ShareFixture(fixture);

  LegacyFixture(NamespaceRole everybody) {
    files.setEverybody(everybody);
    setLevel(FormatLevel.INITIAL);
    change(state -> state.delete(Counter.key(Counter.Kind.LINKS_BOUND, NAMESPACE)));
  }

  void change(Consumer<Overlay> change) {
    fixture.runOk(state -> {
      change.accept(state);
      return Outcome.done();
    });
  }

  void setLevel(int level) {
    change(state -> state.put(state.clusterIdentity().withFormatLevel(level)));
  }

  /// Takes the next step of the conversion, and returns false if there is none.
  boolean step(int rows) {
    var conversion = new ShareConversion(fixture.store(), files.namespace());
    if (conversion.needsStep()) {
      fixture.runOk(new ConvertShares(fixture.tick(), NAMESPACE, ACCOUNTS, rows));
    } else if (conversion.isComplete(fixture.nowMillis())) {
      fixture.runOk(new RemoveConvertedShares(NAMESPACE, files.namespace().roles().shares()));
    } else {
      return false;
    }
    return true;
  }

  void convert() {
    setLevel(FormatLevel.RELEASE_0_2);
    while (step(100)) {
      assertConsistent();
    }
    assertEquals(List.of(), files.namespace().roles().shares());
  }

  void assertConsistent() {
    FsckScan scan = new FsckScan(fixture.store());
    while (!scan.isFinished()) {
      assertEquals(List.of(), scan.step(1_000));
    }
  }

  void share(String path, Caller member, NamespaceRole role) {
    share(ALICE, path, Share.Grantee.user(member.uid()), role);
  }

  /// Adds or changes a share, or removes it if the role is NONE.
  void share(Caller grantor, String path, Share.Grantee grantee, NamespaceRole role) {
    Inode top = fixture.stat(path);
    var authority =
        grantor.superuser() ? Share.Authority.ADMINISTRATOR : Share.Authority.NAMESPACE_OWNER;
    long ended = role == NONE ? fixture.nowMillis() : 0;
    List<Share> shares = new ArrayList<>(files.namespace().roles().shares());
    shares.removeIf(it -> it.matches(top.id(), grantee));
    shares.add(new Share(top.id(), grantee, role, grantor.uid(), authority, ended));
    change(state ->
        state.put(files.namespace().withRoles(files.namespace().roles().withShares(shares))));
    change(state -> apply(state, grantor, top, shares.getLast()));
  }

  private void apply(Overlay state, Caller grantor, Inode inode, Share share) {
    Share.Grantee grantee = share.grantee();
    ShareCoverage coverage = ShareCoverage.of(state, inode);
    EntryAccess before = EntryAccess.of(state, inode);
    int allowed =
        Permissions.isOwnerOrSuperuser(grantor, inode)
            ? Permissions.ALL
            : IntStream.of(1, 2, 4)
                .filter(it -> Permissions.grants(state, grantor, inode, it))
                .sum();
    Map<Share.Grantee, Integer> wanted = new LinkedHashMap<>();
    wanted.put(grantee, 0);
    coverage.shares().stream()
        .filter(it -> it.grantee().equals(grantee))
        .forEach(it -> wanted.merge(grantee, it.role() == READER ? 5 : 7, Math::max));
    coverage.owners().forEach(it -> wanted.put(Share.Grantee.user(it), Permissions.ALL));
    int owner = inode.ownership().mode() >> 6 & 7;
    boolean keepMask =
        !share.isActive() || (!share.isAt(inode.id()) && coverage.marks(before.acl()));
    int usable = inode.isDirectory() ? 7 : (owner & 1) | 6;
    EntryAccess after =
        before.withAcl(edit(before.acl(), wanted, allowed & usable, keepMask ? 0 : owner));
    if (inode.isDirectory() && allowed == Permissions.ALL) {
      int shown = AclRules.mode(ShareEntries.without(before.acl(), it -> it.tag().isNamed()), 0);
      List<Acl.Entry> initial = AclRules.expand(0700 | (shown & 055), List.of());
      List<Acl.Entry> defaults = before.defaults().isEmpty() ? initial : before.defaults();
      defaults = edit(defaults, wanted, 7, coverage.marks(defaults) ? 0 : 7);
      after = after.withDefaults(defaults.equals(initial) ? List.of() : defaults);
    }
    if (!after.equals(before)) {
      state.put(Trash.withWatermark(state, after.applyTo(state, inode)).withCtime(fixture.tick()));
    }
    if (inode.isDirectory() && (allowed & 5) == 5) {
      for (Dentry entry : state.scanAll(Dentry.of(NAMESPACE, inode.id()))) {
        apply(state, grantor, state.get(entry.childKey()).orElseThrow(), share);
      }
    }
  }

  private static List<Acl.Entry> edit(
      List<Acl.Entry> acl, Map<Share.Grantee, Integer> wanted, int allowed, int maskLimit) {
    List<Acl.Entry> written = new ArrayList<>();
    int mask = ShareEntries.mask(acl);
    for (var entry : wanted.entrySet()) {
      Optional<Integer> old =
          acl.stream().filter(entry.getKey()::isNamedBy).map(Acl.Entry::permissions).findFirst();
      boolean denies = old.equals(Optional.of(0));
      int bits = denies ? 0 : entry.getValue() & (allowed | old.orElse(0));
      if (bits != 0 || denies) {
        written.add(new Acl.Entry(entry.getKey().tag(), entry.getKey().id(), bits));
        mask |= bits & allowed & maskLimit;
      }
    }
    int gained = mask & ~ShareEntries.mask(acl);
    for (Acl.Entry entry : acl) {
      if (entry.tag() != Acl.Tag.MASK && !wanted.containsKey(ShareEntries.subject(entry))) {
        boolean masked = entry.tag().isNamed() || entry.tag() == Acl.Tag.OWNING_GROUP;
        written.add(masked ? entry.limitedTo(~gained) : entry);
      }
    }
    return AclRules.withMask(written, mask);
  }

  EntryAccess access(String path) {
    return EntryAccess.of(fixture.store(), fixture.stat(path));
  }

  /// Like `setfacl -m`, or `setfacl -x` for negative bits.
  void setfacl(String path, Share.Grantee subject, int bits) {
    List<Acl.Entry> acl = access(path).acl();
    acl =
        bits < 0
            ? ShareEntries.without(acl, subject::isNamedBy)
            : ShareEntries.with(acl, subject, bits);
    fixture.runOk(new SetAcl(fixture.tick(), ADMIN, at(path), false, acl));
  }

  /// Like `setfacl -b`.
  void removeAcls(String path) {
    fixture.runOk(new SetAcl(fixture.tick(), ADMIN, at(path), false, List.of()));
    fixture.runOk(new SetAcl(fixture.tick(), ADMIN, at(path), true, List.of()));
  }

  /// Returns the paths in a directory, recursively. Those of directories end with a slash.
  List<String> paths(String directory) {
    List<String> paths = new ArrayList<>(List.of(directory));
    for (Dentry entry :
        fixture.store().scanAll(Dentry.of(NAMESPACE, fixture.stat(directory).id()))) {
      String path = directory + entry.name().value();
      paths.addAll(entry.type() == FileType.DIRECTORY ? paths(path + '/') : List.of(path));
    }
    return paths;
  }
}
