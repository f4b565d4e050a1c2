package io.skerry.metadata.rpc.access;

import com.google.protobuf.ByteString;
import io.skerry.metadata.codec.PolicyMessages;
import io.skerry.metadata.command.policy.ImportPolicy;
import io.skerry.metadata.command.policy.StoredSettings;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirroredPolicy;
import io.skerry.metadata.model.mirror.PeerPolicy;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.query.DirectoryMap;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.AccessDocument;
import io.skerry.proto.rpc.DirectoryPathInfo;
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

/// Carries a namespace's owner, roles, shares and settings.
record PolicySection(HandlerDependencies shared) implements AccessSection {
  @Override
  public void export(AccessSource source, AccessDocument.Builder document) {
    String cluster = cluster();
    MirroredPolicy own = StoredSettings.mirrored(source.namespace());
    MirroredPolicy seen = seen(source.link());
    PolicyInfo.Builder info =
        document
            .getPolicyBuilder()
            .setCopied(!source.snapshot().isEmpty())
            .setOwn(PolicyMessages.toBytes(own.withAudienceRenamed(Roles.LOCAL, cluster)))
            .setSeen(PolicyMessages.toBytes(seen));
    List<InodeId> directories =
        Stream.of(own, seen)
            .flatMap(it -> it.roles().shares().stream())
            .map(Share::directory)
            .distinct()
            .toList();
    if (!directories.isEmpty()) {
      info.addAllDirectories(
          shared.calls().scan(source.data(), view -> paths(view, source, directories)));
    }
  }

  private List<DirectoryPathInfo> paths(
      StateReader view, AccessSource source, List<InodeId> directories) {
    DirectoryMap map = DirectoryMap.forExport(view, source.link(), source.snapshot());
    List<DirectoryPathInfo> paths = new ArrayList<>();
    for (InodeId directory : directories) {
      map.path(directory, shared.mutations().nowMillis())
          .map(it -> DirectoryPathInfo.newBuilder().setInode(directory.value()).setPath(it).build())
          .ifPresent(paths::add);
    }
    return paths;
  }

  private MirroredPolicy seen(Mirror link) {
    RowKey<PeerPolicy> key = PeerPolicy.key(link.namespace(), link.id());
    return shared.resolver().root().readApplied(view -> PeerPolicy.orInitial(view.get(key)));
  }

  private String cluster() {
    return shared.resolver().snapshot().cluster().orElseThrow().cluster();
  }

  @Override
  public boolean apply(AccessTarget target, AccessDocument document) {
    Mirror link = target.link();
    PolicyInfo info = document.getPolicy();
    Map<InodeId, InodeId> directories =
        shared.calls().scan(target.data(), view -> directories(view, link, document));
    MirroredPolicy sent =
        translate(info.getOwn(), target, directories).withAudienceRenamed(cluster(), Roles.LOCAL);
    MirroredPolicy policy =
        link.role() == MirrorConfig.Role.PEER ? withArrivedShares(target, sent) : sent;
    MirroredPolicy seenByPeer = translate(info.getSeen(), target, directories);
    if (staysPrivate(target, policy)) {
      // As if the peer had seen another role, which makes the difference a conflict.
      seenByPeer = seenByPeer.withRoles(seenByPeer.roles().withDefaultRole(NamespaceRole.OWNER));
      target
          .notices()
          .accept(
              "/%s was open to everybody at only one site, and is now private at both"
                  .formatted(target.namespace().name()));
    }
    var command = new ImportPolicy(shared.mutations().nowMillis(), link, policy, seenByPeer);
    GroupReplica root = shared.resolver().root();
    if (!shared.calls().read(root, command::changes).isEmpty()) {
      var _ =
          Audit.recordChange(
              "ImportPolicy /" + target.namespace().name() + ' ' + link.id(),
              () ->
                  shared
                      .mutations()
                      .submitWithoutSession(root, shared.resolver().caller(), command));
      explain(target);
    }
    // Only a two-way link can name a directory before it has arrived.
    return link.role() != MirrorConfig.Role.PEER
        || (policy.equals(sent) && directories.size() == info.getDirectoriesCount());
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

  private static MirroredPolicy translate(
      ByteString bytes, AccessTarget target, Map<InodeId, InodeId> directories) {
    try {
      return PolicyMessages.parse(bytes)
          .translated(target.ids(), it -> Optional.ofNullable(directories.get(it)));
    } catch (IllegalArgumentException e) {
      throw RpcException.invalid(
          "the other side's policy is invalid: "
              + RequestMapper.sanitize(String.valueOf(e.getMessage())));
    }
  }

  /// A new two-way link opens a private namespace to everybody only if that is empty.
  private boolean staysPrivate(AccessTarget target, MirroredPolicy peer) {
    int namespace = target.namespace().id();
    RowKey<PeerPolicy> merged = PeerPolicy.key(namespace, target.link().id());
    return target.link().role() == MirrorConfig.Role.PEER
        && target.namespace().roles().defaultRole() == NamespaceRole.NONE
        && peer.roles().defaultRole() != NamespaceRole.NONE
        && shared.resolver().root().readApplied(view -> view.get(merged).isEmpty())
        && shared
            .calls()
            .scan(
                target.data(),
                view ->
                    view.forHistory().requireAccessible(namespace, InodeId.ROOT).children() > 0);
  }

  /// A live path may still lead to another directory, so a new share waits for its ACL entry.
  private MirroredPolicy withArrivedShares(AccessTarget target, MirroredPolicy sent) {
    Roles seen = seen(target.link()).roles();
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
    if (target.link().role() == MirrorConfig.Role.REPLICA
        && target.link().snapshots().recoveryPoint().isEmpty()
        && target.namespace().replicaSchedule().isEmpty()
        && !target.partner().equals(cluster())
        && rows.users().stream()
            .anyMatch(it -> it.uid() != 0 && rows.homes(it.uid()).equals(Set.of(cluster())))) {
      target
          .notices()
          .accept(
              "/%s now has the roles and settings of %s; this site's own users have no role in it"
                  .formatted(target.namespace().name(), target.link().config().peer().siteName()));
    }
  }
}
