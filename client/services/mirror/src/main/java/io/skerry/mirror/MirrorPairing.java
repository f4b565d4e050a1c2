package io.skerry.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.MirrorSpec;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.auth.JoinKey;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.access.AccessRelay;
import io.skerry.mirror.access.SiteRelay;
import io.skerry.mirror.link.Link;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.mirror.link.LinkSide;
import io.skerry.mirror.link.StateFiles;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorConfig.Settings;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.types.SiteLocations;
import io.skerry.transport.security.MirrorToken;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Creates a mirror link, or gives an existing link new identities and revokes the old ones.
///
/// The key with which the token is redeemed stays on disk until the pairing is complete. After a
/// refusal or a crash, the same token therefore works again on this machine until it expires.
public final class MirrorPairing {
  private static final Duration LOCAL_TOKEN_TTL = Duration.ofMinutes(10);

  /// The direction of a link, as seen from the local cluster.
  public enum Mode {
    PUSH(Role.PRIMARY, Role.REPLICA),
    PULL(Role.REPLICA, Role.PRIMARY),
    TWO_WAY(Role.PEER, Role.PEER);

    private final Role localRole;
    private final Role remoteRole;

    Mode(Role localRole, Role remoteRole) {
      this.localRole = localRole;
      this.remoteRole = remoteRole;
    }

    Role localRole() {
      return localRole;
    }
  }

  /// What to pair.
  ///
  /// @param namespace an existing namespace of the local cluster
  /// @param token the result of [Mirrors#createToken] at the other cluster
  /// @param name empty for the name of the existing link, or else of the namespace
  /// @param mode for an existing link, its current direction
  /// @param settings empty for those of the existing link, or else the defaults
  /// @param allowSiteBound whether to mirror a namespace that is bound to sites
  /// @param merge the names under which the accounts of both clusters are the same, or `all`
  /// @param replace whether to delete the namespace's link to a lost partner
  /// @param all whether the link is part of a mirror of all namespaces, which includes later ones
  public record Request(
      String namespace,
      String token,
      Optional<String> name,
      Mode mode,
      Optional<Settings> settings,
      boolean allowSiteBound,
      Set<String> merge,
      boolean replace,
      boolean all) {
    public Request {
      merge = Set.copyOf(merge);
    }

    /// Omits the token.
    @Override
    public String toString() {
      return "Request[" + mode + " /" + namespace + ']';
    }
  }

  /// A paired link.
  ///
  /// @param link the local side
  /// @param existed whether the link existed before the call
  /// @param notices the accounts that were merged, or have another name or ID at the other side
  /// @param warnings why clients may not reach the primary
  public record Result(
      MirrorLink link,
      LinkDirectory directory,
      boolean existed,
      List<String> notices,
      List<String> warnings) {}

  private final ClusterAdmin cluster;
  private final Mirrors mirrors;
  private final PairingPlan plan;
  private final String namespace;
  private final Path directory;
  private final Path pending;
  private final List<String> ungranted = new ArrayList<>();
  private List<String> notices = List.of();

  private MirrorPairing(ClusterAdmin cluster, PairingPlan plan, Path root) {
    this.cluster = cluster;
    this.mirrors = cluster.mirrors();
    this.plan = plan;
    this.namespace = plan.request().namespace();
    this.directory = root.resolve(plan.name());
    this.pending = root.resolve(".pairing-" + plan.token().account().id());
  }

  /// Creates a private namespace with default settings, as the receiving side of a link.
  ///
  /// @return false if the namespace exists
  public static boolean createNamespaceIfMissing(ClusterAdmin cluster, String name)
      throws IOException {
    if (cluster.namespaces().stream().anyMatch(namespace -> namespace.name().equals(name))) {
      return false;
    }
    cluster.createNamespace(NamespaceSpec.of(name));
    return true;
  }

  /// Deletes the links of some namespaces to a partner that is permanently lost, so that a new
  /// cluster can pull them.
  ///
  /// @return the deleted links
  /// @throws IOException before deleting any, if one still works or they have different partners
  public static List<MirrorLink> deleteLostLinks(Mirrors mirrors, Set<String> namespaces)
      throws IOException {
    List<MirrorLink> links =
        mirrors.list().stream().filter(it -> namespaces.contains(it.namespace())).toList();
    if (links.stream().map(it -> it.peer().clusterId()).distinct().count() > 1) {
      throw new IOException(
          "the links lead to several sites; end those to the lost one with skerry mirror delete");
    }
    for (MirrorLink link : links) {
      PairingPlan.requireLost(link);
    }
    for (MirrorLink link : links) {
      mirrors.delete(link.namespace(), link.id());
    }
    return links;
  }

  /// Pairs two namespaces. Changes no files in either. Idempotent and thread-safe.
  ///
  /// @param admin a client of the local cluster's administrator
  /// @param root the parent of this machine's link directories; created if it is missing
  /// @throws IOException with a message for the user
  public static synchronized Result pair(Skerry admin, Path root, Request request)
      throws IOException {
    PairingPlan plan = PairingPlan.of(admin, request);
    StateFiles.createDirectories(root);
    try (FileChannel lock =
        FileChannel.open(
            root.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (lock.tryLock() == null) {
        throw new IOException("another process is pairing a mirror in " + root + "; try again");
      }
      return new MirrorPairing(admin.cluster(), plan, root).run();
    }
  }

  private Result run() throws IOException {
    Optional<LinkDirectory> previous = previous();
    boolean stored =
        previous.stream()
            .flatMap(it -> Stream.of(it.local(), it.remote()))
            .anyMatch(side -> side.account().equals(plan.token().account()));
    boolean existed = stored || connect(previous);
    LinkDirectory link = LinkDirectory.read(directory);
    if (stored) {
      introduce(link);
    }
    link.setCoversLaterNamespaces(plan.request().all());
    long version = 0;
    for (LinkDirectory.Side side : List.of(link.local(), link.remote())) {
      try (Skerry client = Skerry.connect(side.config())) {
        Mirrors own = client.cluster().mirrors();
        version = Math.max(version, own.get(side.namespace(), link.id()).settings().version());
        own.endPairing();
        if (plan.request().all()) {
          checkGrant(own, side, link);
        }
      }
    }
    StateFiles.delete(pending);
    MirrorLink row = mirrors.get(namespace, plan.id());
    if (existed && plan.request().settings().isPresent()) {
      Settings wanted = plan.request().settings().get();
      row =
          mirrors.update(
              row.withSettings(
                  new Settings(
                      version + 1,
                      row.settings().paused(),
                      wanted.interval(),
                      wanted.bytesPerSecond(),
                      wanted.options())));
    }
    return new Result(row, link, existed, notices, warnings(row));
  }

  private void checkGrant(Mirrors own, LinkDirectory.Side side, LinkDirectory link) {
    try {
      var _ = own.laterNamespaces(side.namespace(), link.id());
    } catch (SkerryException e) {
      ungranted.add(
          ("later namespaces are mirrored only while the links run, and if %s has finalized its"
                  + " upgrade and the tokens are from skerry mirror token --all")
              .formatted(side.site()));
    }
  }

  private List<String> warnings(MirrorLink row) throws SkerryException {
    List<String> warnings = new ArrayList<>(ChangePreview.unequalNames(row).stream().toList());
    warnings.addAll(ungranted);
    SiteLocations known = cluster.partners().locateNamespaces();
    known.namespaces().stream()
        .filter(it -> it.namespace().equals(namespace))
        .flatMap(it -> Stream.concat(Stream.of(known.site()), it.partners().stream()))
        .filter(site -> PairingIdentity.isLoopback(site.joinServers()))
        .forEach(site ->
            warnings.add(
                ("clients on other machines cannot follow to %s, which has only loopback"
                        + " addresses; start its servers with --host")
                    .formatted(site.name())));
    plan.replaced()
        .ifPresent(old ->
            warnings.add(
                ("nothing freezes the replaced site %s any longer; if it returns, keep"
                        + " it away from clients")
                    .formatted(old.peer().siteName())));
    return warnings;
  }

  /// Makes each side trust the other's CA and merges accounts, which an identity can do only while
  /// it is pairing.
  private void introduce(LinkDirectory link) throws IOException {
    try (Skerry local = Skerry.connect(link.local().config());
        Skerry remote = Skerry.connect(link.remote().config())) {
      var first = new LinkSide(local, link.local().namespace(), link.id());
      var second = new LinkSide(remote, link.remote().namespace(), link.id());
      var sides = new Link(link, first, second, _ -> {});
      new SiteRelay(sides).relay();
      notices = AccessRelay.introduce(sides, plan.request().merge());
    }
  }

  /// Returns this link's directory from an earlier pairing. Refuses one with other contents, which
  /// would be deleted with the link, or mistaken for its state.
  private Optional<LinkDirectory> previous() throws IOException {
    if (!LinkDirectory.exists(directory)) {
      if (!StateFiles.list(directory).stream().allMatch(LinkDirectory::isLeftByPairing)) {
        throw new IOException(directory + " is not empty; remove it or choose another --name");
      }
      return Optional.empty();
    }
    LinkDirectory link = LinkDirectory.read(directory);
    if (!link.id().equals(plan.id())) {
      if (plan.request().replace() && isReplaced(link)) {
        return Optional.empty();
      }
      throw new IOException(
          directory
              + " belongs to another link; choose another --name or, if that link was deleted,"
              + " remove the directory");
    }
    return Optional.of(link);
  }

  /// Returns whether a directory belongs to the replaced link, or to one that an earlier attempt
  /// has deleted.
  private boolean isReplaced(LinkDirectory link) throws SkerryException {
    String self = cluster.describe().cluster();
    return Stream.of(link.local(), link.remote())
            .anyMatch(it -> it.cluster().equals(self) && it.namespace().equals(namespace))
        && mirrors.list(namespace).stream()
            .filter(it -> it.id().equals(link.id()))
            .allMatch(it -> plan.replaced().map(MirrorLink::id).equals(Optional.of(it.id())));
  }

  /// Obtains both identities, enters them in the rows and stores them.
  ///
  /// @return whether the link existed
  private boolean connect(Optional<LinkDirectory> previous) throws IOException {
    try (PairingIdentity local = joinLocal();
        PairingIdentity remote = PairingIdentity.join(plan.token(), remoteKey())) {
      if (local.site().equals(remote.site())
          && !local.joined().cluster().equals(remote.joined().cluster())) {
        throw new IOException(
            "both sites are named " + local.site() + "; choose another with --site-name");
      }
      boolean existed = link(local, remote);
      if (previous.isEmpty() && LinkDirectory.exists(directory)) {
        LinkDirectory.read(directory).deleteState();
      }
      LinkDirectory.Side first = local.store(directory);
      LinkDirectory.Side second = remote.store(directory);
      // The state database depends on the order of the sides.
      boolean reversed =
          previous
              .map(LinkDirectory::remote)
              .filter(
                  it -> it.cluster().equals(first.cluster()) && it.namespace().equals(namespace))
              .isPresent();
      var link =
          new LinkDirectory(
              directory,
              plan.id(),
              plan.name(),
              reversed ? second : first,
              reversed ? first : second);
      // A running service would import the accounts without merging them.
      introduce(link);
      link.write();
      return existed;
    } catch (IOException e) {
      try {
        revokeUnusedLocal();
      } catch (IOException suppressed) {
        e.addSuppressed(suppressed);
      }
      throw e;
    }
  }

  private PairingIdentity joinLocal() throws IOException {
    revokeUnusedLocal();
    MirrorToken token =
        MirrorToken.parse(
            plan.request().all()
                ? mirrors.createTokenForAll(namespace, LOCAL_TOKEN_TTL)
                : mirrors.createToken(namespace, LOCAL_TOKEN_TTL));
    StateFiles.write(pending.resolve("local"), token.account().principal());
    return PairingIdentity.join(token, JoinKey.create());
  }

  /// Revokes the local identity of the latest attempt, unless it has reached the link's row.
  private void revokeUnusedLocal() throws IOException {
    Path file = pending.resolve("local");
    if (Files.exists(file)) {
      String principal = Files.readString(file);
      if (mirrors.list(namespace).stream().noneMatch(it -> it.principal().equals(principal))) {
        PairingIdentity.revokeIfKnown(mirrors, principal);
      }
      Files.delete(file);
    }
  }

  private JoinKey remoteKey() throws IOException {
    Path file = pending.resolve("key.pem");
    if (!Files.exists(file)) {
      StateFiles.write(file, JoinKey.create().pem());
    }
    return JoinKey.parse(Files.readString(file));
  }

  private boolean link(PairingIdentity local, PairingIdentity remote) throws IOException {
    Optional<MirrorLink> here = local.find(plan.id());
    Optional<MirrorLink> there = remote.find(plan.id());
    if (here.isPresent() && there.isPresent()) {
      PairingPlan.requireNoFailover(there.get());
      remote.takeOver(there.get());
      local.takeOver(here.get());
      return true;
    }
    if (plan.established()) {
      throw new IOException(
          "the other side of mirror %s does not exist; first run: %s"
              .formatted(plan.name(), ShellCommand.of("skerry mirror delete %s", plan.name())));
    }
    deleteRows(remote);
    try {
      createRows(local, remote);
      return false;
    } catch (SkerryException e) {
      String advice = "nothing was changed, and the same token works again on this machine";
      try {
        deleteRows(remote);
      } catch (SkerryException suppressed) {
        e.addSuppressed(suppressed);
        advice = "one side of the link may remain: repeat the command, or delete the mirror";
      }
      throw new SkerryException(e.errorCode(), "", e.getMessage() + " (" + advice + ')', e);
    }
  }

  /// Creates the leaf last, so that concurrent pairings cannot close a cycle.
  private void createRows(PairingIdentity local, PairingIdentity remote) throws SkerryException {
    Mode mode = plan.request().mode();
    MirrorSpec here = plan.spec(local, mode.localRole, remote, plan.isLocalLeaf());
    MirrorSpec there = plan.spec(remote, mode.remoteRole, local, !plan.isLocalLeaf());
    // The other side is the more likely to refuse, and a replaced link cannot be brought back.
    boolean localFirst = there.leaf() && plan.replaced().isEmpty();
    if (localFirst) {
      mirrors.create(here);
    }
    try {
      remote.mirrors().create(there);
    } catch (SkerryException e) {
      String advice =
          e.errorCode() == ErrorCode.ALREADY_EXISTS && mode == Mode.PULL
              ? " or, if its replica is permanently lost, run skerry mirror token --replace there"
              : "";
      throw new SkerryException(
          e.errorCode(), "", "at " + here.peer().siteName() + ": " + e.getMessage() + advice, e);
    }
    if (plan.replaced().isPresent()) {
      mirrors.delete(namespace, plan.replaced().get().id());
    }
    if (!localFirst) {
      mirrors.create(here);
    }
  }

  /// Deletes the rows of an incomplete attempt.
  private void deleteRows(PairingIdentity remote) throws SkerryException {
    if (mirrors.list(namespace).stream().anyMatch(it -> it.id().equals(plan.id()))) {
      mirrors.delete(namespace, plan.id());
    }
    if (remote.find(plan.id()).isPresent()) {
      remote.mirrors().delete(remote.account().namespace(), plan.id());
    }
  }
}
