package io.skerry.metadata.rpc.access;

import com.google.protobuf.ByteString;
import io.skerry.metadata.codec.PolicyMessages;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.access.RecordExchange;
import io.skerry.metadata.command.policy.ImportPolicy;
import io.skerry.metadata.command.policy.StoredSettings;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.mirror.AccessExchange.Baseline;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirroredPolicy;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.query.DirectoryMap;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.AccessDocument;
import io.skerry.proto.rpc.DirectoryPathInfo;
import io.skerry.proto.rpc.ImportAccessReply;
import io.skerry.proto.rpc.PolicyInfo;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Carries a namespace's owner, roles and settings, and its shares of format level 1 until they are
/// converted. Other shares travel with the files.
record PolicySection(HandlerDependencies shared) implements AccessSection {
  @Override
  public void export(AccessSource source, AccessDocument.Builder document) {
    Mirror link = source.link();
    MirroredPolicy own = StoredSettings.mirrored(source.namespace());
    Baseline baseline =
        source.rows().accounts().accessExchange(link.namespace(), link.id()).baseline();
    boolean copied = link.snapshots().names().contains(source.snapshot());
    PolicyInfo.Builder info = document.getPolicyBuilder().setCopied(copied).setOwn(encode(own));
    List<Share> shares = new ArrayList<>(own.roles().shares());
    if (link.role() == MirrorConfig.Role.PEER || document.getFailback()) {
      info.setBaseline(encode(baseline.policy()));
      shares.addAll(baseline.policy().roles().shares());
    } else if (!own.equals(baseline.policy()) && (copied || source.snapshot().isEmpty())) {
      // A source that lacks the recovery point was rolled back, and its version must show that.
      baseline = recordBaseline(link, own, baseline.version());
    }
    info.setBaselineVersion(baseline.version());
    if (!shares.isEmpty()) {
      var _ = shared.calls().scan(source.data(), view -> addPaths(view, source, shares, document));
    }
  }

  private ByteString encode(MirroredPolicy policy) {
    return PolicyMessages.toBytes(policy.withAudienceRenamed(Roles.LOCAL, cluster()));
  }

  private Baseline recordBaseline(Mirror link, MirroredPolicy policy, long previousVersion) {
    var next = new Baseline(policy, Math.max(previousVersion + 1, shared.mutations().nowMillis()));
    submit(new RecordExchange(link.namespace(), link.id(), it -> it.withBaseline(next)));
    return next;
  }

  private AccessDocument.Builder addPaths(
      StateReader view, AccessSource source, List<Share> shares, AccessDocument.Builder document) {
    DirectoryMap map = DirectoryMap.forExport(view, source.link(), source.snapshot());
    for (InodeId directory : shares.stream().map(Share::directory).distinct().toList()) {
      Optional<String> path = map.path(directory, shared.mutations().nowMillis());
      if (path.isPresent()) {
        document
            .getPolicyBuilder()
            .addDirectoriesBuilder()
            .setInode(directory.value())
            .setPath(path.get());
      } else if (map.isTooLong(directory)) {
        document.addOmissions(
            "the shares of the directory with inode %d, whose path is too long"
                .formatted(directory.value()));
      }
    }
    return document;
  }

  private Baseline baseline(Mirror link) {
    return shared
        .resolver()
        .snapshot()
        .accounts()
        .accessExchange(link.namespace(), link.id())
        .baseline();
  }

  private String cluster() {
    return shared.resolver().snapshot().clusterId();
  }

  @Override
  public boolean apply(AccessTarget target, AccessDocument document) {
    Mirror link = target.link();
    PolicyInfo info = document.getPolicy();
    Map<InodeId, InodeId> directories =
        shared.calls().scan(target.data(), view -> directories(view, link, document));
    MirroredPolicy sent = translate(info.getOwn(), target, directories);
    if (link.role() == MirrorConfig.Role.REPLICA) {
      if (store(target, new Baseline(sent, info.getBaselineVersion()), MirroredPolicy.INITIAL)) {
        explain(target);
      }
      return true;
    }
    MirroredPolicy policy = withArrivedShares(target, sent);
    MirroredPolicy seenByPeer = translate(info.getBaseline(), target, directories);
    if (staysPrivate(target, policy)) {
      // As if the peer had seen another role, which makes the difference a conflict.
      seenByPeer = seenByPeer.withRoles(seenByPeer.roles().withDefaultRole(NamespaceRole.OWNER));
      target
          .notices()
          .accept(
              "/%s was open to everybody at only one site, and is now private at both"
                  .formatted(target.namespace().name()));
    }
    var _ = store(target, new Baseline(policy, 1), seenByPeer);
    // A two-way link can name a directory before it has arrived.
    return policy.equals(sent) && directories.size() == info.getDirectoriesCount();
  }

  /// Merges the changes of the former primary into the current one. Idempotent. The share of a new
  /// directory is omitted until the directory has been merged.
  ImportAccessReply mergeFormerPrimary(AccessTarget target, AccessDocument document) {
    PolicyInfo info = document.getPolicy();
    Map<InodeId, InodeId> directories =
        shared.calls().scan(target.data(), view -> directories(view, target.link(), document));
    MirroredPolicy sent = translate(info.getOwn(), target, directories);
    MirroredPolicy policy = withArrivedShares(target, sent);
    Baseline baseline = baseline(target.link());
    // What a rollback has undone differs from this side's baseline, but is no change. This side's
    // is needed otherwise, because the other's may include changes that never arrived.
    boolean rolledBack =
        info.getBaselineVersion() < baseline.version()
            || (info.getBaselineVersion() == baseline.version() && !info.getCopied());
    MirroredPolicy base =
        rolledBack ? translate(info.getBaseline(), target, directories) : baseline.policy();
    var _ = store(target, new Baseline(policy, baseline.version()), base);

    var merge =
        new MirroredPolicy.Merge(
            StoredSettings.mirrored(target.namespace()), baseline.policy(), policy, base);
    var report = new FailbackReport(shared.resolver().snapshot(), target, info, directories);
    List<String> omissions = new ArrayList<>(report.omissions(sent, merge));
    omissions.addAll(document.getOmissionsList());
    return ImportAccessReply.newBuilder()
        .addAllNotices(AccessMessages.summary(report.changes(merge)))
        .addAllOmissions(AccessMessages.summary(omissions))
        .build();
  }

  /// Returns whether anything changed.
  private boolean store(AccessTarget target, Baseline received, MirroredPolicy seenByPeer) {
    Mirror link = target.link();
    var command = new ImportPolicy(link, received, seenByPeer);
    if (shared.calls().read(shared.resolver().root(), command::changes).isEmpty()) {
      return false;
    }
    return Audit.recordChange(
        "ImportPolicy /" + target.namespace().name() + ' ' + link.id(),
        () -> {
          submit(command);
          return true;
        });
  }

  private void submit(Command command) {
    var _ =
        shared
            .mutations()
            .submitWithoutSession(shared.resolver().root(), shared.resolver().caller(), command);
  }

  private static Map<InodeId, InodeId> directories(
      StateReader view, Mirror link, AccessDocument document) throws RejectedException {
    DirectoryMap map = DirectoryMap.forImport(view, link, document.getSnapshot());
    Map<InodeId, InodeId> directories = new TreeMap<>();
    for (DirectoryPathInfo directory : document.getPolicy().getDirectoriesList()) {
      map.directory(directory.getPath())
          .ifPresent(it -> directories.put(RequestMapper.inode(directory.getInode()), it));
    }
    return directories;
  }

  private MirroredPolicy translate(
      ByteString bytes, AccessTarget target, Map<InodeId, InodeId> directories) {
    try {
      return PolicyMessages.parse(bytes)
          .translated(target.ids(), it -> Optional.ofNullable(directories.get(it)))
          .withAudienceRenamed(cluster(), Roles.LOCAL);
    } catch (IllegalArgumentException e) {
      throw RpcException.invalid(
          "the other side's policy is invalid: "
              + RequestMapper.sanitize(String.valueOf(e.getMessage())));
    }
  }

  /// A new two-way link opens a private namespace to everybody only if that is empty.
  private boolean staysPrivate(AccessTarget target, MirroredPolicy peer) {
    int namespace = target.namespace().id();
    return target.namespace().roles().defaultRole() == NamespaceRole.NONE
        && peer.roles().defaultRole() != NamespaceRole.NONE
        && baseline(target.link()).equals(Baseline.NONE)
        && shared
            .calls()
            .scan(
                target.data(),
                view ->
                    view.forHistory().requireAccessible(namespace, InodeId.ROOT).children() > 0);
  }

  /// A live path may still lead to another directory, so a new share waits for its ACL entry.
  private MirroredPolicy withArrivedShares(AccessTarget target, MirroredPolicy sent) {
    Roles seen = baseline(target.link()).policy().roles();
    Roles own = target.namespace().roles();
    Predicate<Share> known =
        it ->
            Stream.of(seen, own)
                .anyMatch(roles -> roles.share(it.directory(), it.grantee()).isPresent());
    int namespace = target.namespace().id();
    List<Share> shares =
        shared
            .calls()
            .scan(
                target.data(),
                view ->
                    sent.roles().shares().stream()
                        .filter(known.or(it -> hasAclEntry(view.forHistory(), namespace, it)))
                        .toList());
    return sent.withRoles(sent.roles().withShares(shares));
  }

  private static boolean hasAclEntry(StateReader view, int namespace, Share share) {
    return view.get(Inode.key(namespace, share.directory())).stream()
        .flatMap(it -> Acls.entries(view, namespace, it.extras().acl()).stream())
        .anyMatch(share.grantee()::isNamedBy);
  }

  /// Tells the administrator of a new replica that its own users lose their access.
  private void explain(AccessTarget target) {
    RootGroupSnapshot rows = shared.resolver().snapshot();
    if (target.link().snapshots().recoveryPoint().isEmpty()
        && target.namespace().replicaSchedule().isEmpty()
        && !target.partner().equals(cluster())
        && rows.accounts().users().stream()
            .anyMatch(it -> it.uid() != 0 && rows.homes(it.uid()).equals(Set.of(cluster())))) {
      target
          .notices()
          .accept(
              "/%s now has the roles and settings of %s; this site's own users have no role in it"
                  .formatted(target.namespace().name(), target.link().config().peer().siteName()));
    }
  }
}
