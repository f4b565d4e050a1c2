package io.skerry.metadata.rules.share;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static io.skerry.proto.types.NamespaceRole.READER;
import static io.skerry.proto.types.NamespaceRole.WRITER;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.RestoreTrash;
import io.skerry.metadata.command.fs.SetAcl;
import io.skerry.metadata.command.fs.SetAttributes;
import io.skerry.metadata.command.share.AddShare;
import io.skerry.metadata.command.share.BindLink;
import io.skerry.metadata.command.share.RemoveShare;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.query.InspectLink;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.query.RemainingAccess;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.AclRules;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.LinkScope;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/// Shares and links on a [MetadataFixture]. Alice owns the namespace, and nobody else has a role.
/// Every call resolves its caller's grants first, as the RPC layer does.
public final class ShareFixture {
  public static final Caller CAROL = new Caller("user/carol", 1002, 1002, List.of(), false);

  private final MetadataFixture fixture;
  private final Set<Long> withdrawn = new TreeSet<>();
  private long lastId;

  public ShareFixture(MetadataFixture fixture) {
    this.fixture = fixture;
    setEverybody(NamespaceRole.NONE);
  }

  public Namespace namespace() {
    return fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow();
  }

  public void setEverybody(NamespaceRole role) {
    fixture.runOk(state -> {
      state.put(namespace().withTrashSeconds(3_600).withRoles(Roles.OPEN.withDefaultRole(role)));
      return Outcome.done();
    });
  }

  public Caller as(Caller user) {
    return user.withWithdrawals(withdrawn::contains).in(fixture.store(), namespace());
  }

  public void share(Caller grantor, String path, Caller member, NamespaceRole role) {
    fixture.runOk(adding(grantor, path, Share.Grantee.user(member.uid()), role));
  }

  public AddShare adding(Caller grantor, String path, Share.Grantee grantee, NamespaceRole role) {
    return new AddShare(
        fixture.tick(),
        as(grantor),
        namespace(),
        at(path),
        grantee,
        role,
        namespace().roles().defaultRole(),
        new AddShare.Ids(++lastId, ++lastId));
  }

  /// Removes a share, and returns the reasons why the member still has access.
  public List<String> unshare(String path, Caller member) {
    InodeId id = fixture.stat(path).id();
    fixture.runOk(
        new RemoveShare(fixture.tick(), ADMIN, namespace(), id, Share.Grantee.user(member.uid())));
    return new RemainingAccess(member, namespace(), id).execute(fixture.store());
  }

  /// Records a withdrawal without changing the inode, as after a restore.
  public void withdraw(long id) {
    withdrawn.add(id);
  }

  /// Creates a link, and returns its visitor.
  public Caller link(Caller creator, String path) throws RejectedException {
    var request = new InspectLink(as(creator), namespace(), at(path));
    InspectLink.Result link = request.execute(fixture.store());
    fixture.runOk(new BindLink(fixture.tick(), request, ++lastId, _ -> true));
    return creator.visitor(link.scope(), new LinkScope(Long.toHexString(lastId), link.file()));
  }

  public void create(Caller user, String path, int mode, int umask) {
    var empty =
        new CreateFile.Empty(MetadataFixture.KEY, new AllocationRequest(0, 0, 0, List.of(), 0));
    fixture.runOk(new CreateFile(fixture.tick(), as(user), at(path), new Mode(mode, umask), empty));
  }

  public void create(Caller user, String... paths) {
    for (String path : paths) {
      if (path.endsWith("/")) {
        fixture.runOk(new MakeDirectory(fixture.tick(), as(user), at(path), new Mode(0777, 022)));
      } else {
        create(user, path, 0666, 022);
      }
    }
  }

  public void chmod(Caller user, String path, int mode) {
    var change =
        new AttributeChange(
            OptionalInt.of(mode),
            OptionalInt.empty(),
            OptionalInt.empty(),
            OptionalLong.empty(),
            OptionalLong.empty(),
            false,
            false);
    fixture.runOk(new SetAttributes(fixture.tick(), as(user), at(path), change));
  }

  /// Adds an ACL entry for a user, as `setfacl -m` does.
  public void setfacl(Caller owner, String path, Caller user, int bits) {
    int mode = fixture.stat(path).ownership().mode();
    List<Acl.Entry> acl = new ArrayList<>(AclRules.expand(mode, List.of()));
    acl.add(new Acl.Entry(Acl.Tag.USER, user.uid(), bits));
    acl.add(new Acl.Entry(Acl.Tag.MASK, 0, bits | (mode >> 3 & 7)));
    fixture.runOk(new SetAcl(fixture.tick(), as(owner), at(path), false, acl));
  }

  public void move(Caller user, String from, String to) {
    fixture.runOk(
        new Rename(fixture.tick(), as(user), at(from), at(to), Rename.RenameMode.REPLACE));
  }

  public void delete(Caller user, String path) {
    fixture.runOk(new DeleteTree(fixture.tick(), as(user), at(path), false, Optional.empty()));
  }

  /// Restores the entry that was deleted last.
  public void restore(Caller user) {
    long number = fixture.store().counter(Counter.Kind.TRASH, NAMESPACE);
    fixture.runOk(new RestoreTrash(fixture.tick(), as(user), NAMESPACE, number, Optional.empty()));
  }

  /// Returns `rw`, `r-`, `-w` or `--`.
  public String access(Caller user, String path) {
    return (allows(user, path, Permissions.READ) ? "r" : "-")
        + (allows(user, path, Permissions.WRITE) ? "w" : "-");
  }

  private boolean allows(Caller user, String path, int bits) {
    Caller caller = as(user);
    NamespaceRole needed = bits == Permissions.READ ? READER : WRITER;
    try {
      Permissions.require(
          fixture.store(),
          caller,
          new PathWalk(fixture.store(), caller).lookUp(at(path), needed),
          bits);
      return caller.grants().confers(needed) || Permissions.hasRole(caller, namespace(), needed);
    } catch (RejectedException e) {
      return false;
    }
  }

  public List<String> list(Caller user, String path) throws RejectedException {
    return new ListDirectory(as(user), at(path), Optional.empty(), 100, /* namesOnly= */ false)
        .execute(fixture.store()).entries().stream().map(it -> it.name().value()).toList();
  }
}
