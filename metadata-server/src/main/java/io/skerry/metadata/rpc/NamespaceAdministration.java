package io.skerry.metadata.rpc;

import io.skerry.metadata.authority.KeyRing;
import io.skerry.metadata.command.Caller;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.CreateNamespace;
import io.skerry.metadata.command.Electorate;
import io.skerry.metadata.command.GrantRole;
import io.skerry.metadata.command.RaiseReplicas;
import io.skerry.metadata.command.Recoding;
import io.skerry.metadata.command.SetCoding;
import io.skerry.metadata.command.SetCompression;
import io.skerry.metadata.command.SetHome;
import io.skerry.metadata.command.SetInline;
import io.skerry.metadata.command.SetQuota;
import io.skerry.metadata.command.SetSites;
import io.skerry.metadata.command.SetTrash;
import io.skerry.metadata.command.SetVoters;
import io.skerry.metadata.command.StartRecoding;
import io.skerry.metadata.command.StopRecoding;
import io.skerry.metadata.membership.Adoption;
import io.skerry.metadata.membership.RootRows;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.WrappedKey;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import io.skerry.proto.rpc.CodingInfo;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.GrantRoleRequest;
import io.skerry.proto.rpc.ListNamespacesReply;
import io.skerry.proto.rpc.NamespaceInfo;
import io.skerry.proto.rpc.NamespaceReply;
import io.skerry.proto.rpc.RaiseReplicasRequest;
import io.skerry.proto.rpc.RecodeReply;
import io.skerry.proto.rpc.RecodeRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SetCodingRequest;
import io.skerry.proto.rpc.SetCompressionRequest;
import io.skerry.proto.rpc.SetHomeRequest;
import io.skerry.proto.rpc.SetInlineRequest;
import io.skerry.proto.rpc.SetQuotaRequest;
import io.skerry.proto.rpc.SetSitesRequest;
import io.skerry.proto.rpc.SetTrashRequest;
import io.skerry.proto.rpc.SetVotersRequest;
import io.skerry.proto.types.Coding;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteCopies;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How namespaces are made and their policies changed: group 0 decides, and the group that holds
/// the namespace has heard of it when the caller gets his answer.
final class NamespaceAdministration {
  private static final Logger LOG = LoggerFactory.getLogger(NamespaceAdministration.class);
  private static final Duration ADOPTION_PATIENCE = Duration.ofSeconds(3);

  private final Access access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final KeyRing keys;
  private final Adoption adoption;

  NamespaceAdministration(
      Access access, GroupCalls calls, Mutations mutations, KeyRing keys, Adoption adoption) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
    this.keys = keys;
    this.adoption = adoption;
  }

  /// @param seen who could found a group for it
  NamespaceReply create(CreateNamespaceRequest request, Electorate seen) {
    NamespaceInfo wish = request.getNamespace();
    Namespace.Policy policy =
        new Namespace.Policy(
            wish.getCopies(),
            wish.getMinCopies(),
            wish.getBlockBytes(),
            wish.getChunkBytes(),
            wish.hasInlineBytes() ? wish.getInlineBytes() : CreateNamespace.INLINE_BY_DEFAULT,
            wish.hasCompression() ? compression(wish.getCompression()) : SetCompression.BY_DEFAULT,
            Optional.empty(),
            new SiteCopies(wish.getSitesList()));
    return changed(
        request.getId(),
        caller -> {
          Translation.name(wish.getName());
          return new CreateNamespace(
              caller,
              wish.getName(),
              wish.getOwner(),
              wish.getGroup(),
              Translation.mode(wish.getMode()),
              policy,
              newKey(),
              request.getOwnGroup() ? Optional.of(seen) : Optional.empty());
        });
  }

  /// All of them, and how much of each lies in fragments.
  ListNamespacesReply list() {
    RootRows rows = access.rows();
    ListNamespacesReply.Builder reply = ListNamespacesReply.newBuilder();
    for (Namespace row : rows.namespaces()) {
      reply.addNamespaces(
          ClusterReplies.namespace(row, rows).toBuilder()
              .setCodedBytes(count(Counter.Kind.CODED_BYTES, row))
              .setRecodingBytes(count(Counter.Kind.RECODING, row)));
    }
    return reply.build();
  }

  private long count(Counter.Kind kind, Namespace namespace) {
    return access
        .groups()
        .group(namespace.group())
        .map(
            replica -> {
              try (View view = replica.appliedView()) {
                return view.get(Counter.key(kind, namespace.id())).map(Counter::last).orElse(0L);
              }
            })
        .orElse(0L);
  }

  /// A new key for a namespace, wrapped by the master key of now.
  WrappedKey newKey() {
    RootRows rows = access.rows();
    return keys.newNamespaceKey(rows.macSecrets(), rows.masterVersion());
  }

  /// Limits what the namespace may hold.
  NamespaceReply limit(SetQuotaRequest request) {
    Namespace.Quota quota = new Namespace.Quota(request.getBytes(), request.getInodes());
    return changed(request.getId(), caller -> new SetQuota(caller, request.getNamespace(), quota));
  }

  /// Says which files the metadata group keeps itself.
  NamespaceReply keep(SetInlineRequest request) {
    return changed(
        request.getId(),
        caller -> new SetInline(caller, request.getNamespace(), request.getBytes()));
  }

  /// Gives a role; the only change that takes no administrator.
  NamespaceReply grant(GrantRoleRequest request) {
    GroupReplica root = access.root();
    Caller caller = Access.identity().role() == Role.USER ? access.caller() : access.admin();
    NamespaceRole role =
        NamespaceRole.ofNumber(request.getGrant().getRole())
            .orElseThrow(() -> Translation.invalid("this server knows no such role"));
    Command command =
        new GrantRole(caller, request.getNamespace(), request.getGrant().getGrantee(), role);
    return reply(adopted(root, mutations.submit(root, caller, request.getId(), command).id()));
  }

  /// Says where the metadata is led.
  NamespaceReply settle(SetHomeRequest request) {
    return changed(
        request.getId(), caller -> new SetHome(caller, request.getNamespace(), request.getSite()));
  }

  /// Says where contents lie.
  NamespaceReply move(SetSitesRequest request) {
    SiteCopies sites = new SiteCopies(request.getSitesList());
    return changed(
        request.getId(),
        caller -> new SetSites(caller, request.getNamespacesList(), sites, request.getMinCopies()));
  }

  NamespaceReply raiseReplicas(RaiseReplicasRequest request) {
    return changed(
        request.getId(),
        caller ->
            new RaiseReplicas(
                caller,
                request.getNamespacesList(),
                request.getReplicas(),
                request.getMinReplicas()));
  }

  /// Says which servers vote in its group.
  NamespaceReply seat(SetVotersRequest request, Electorate seen) {
    return changed(
        request.getId(),
        caller -> new SetVoters(caller, request.getNamespace(), request.getVotersList(), seen));
  }

  /// Says how clients compress what they write.
  NamespaceReply compress(SetCompressionRequest request) {
    return changed(
        request.getId(),
        caller ->
            new SetCompression(
                caller, request.getNamespace(), compression(request.getCompression())));
  }

  /// Says whether old contents lie in fragments.
  NamespaceReply code(SetCodingRequest request) {
    Optional<Namespace.CodingRule> rule =
        request.hasCoding() ? Optional.of(rule(request.getCoding())) : Optional.empty();
    return changed(request.getId(), caller -> new SetCoding(caller, request.getNamespace(), rule));
  }

  /// Starts or stops recoding, as the leader of the namespace's own group.
  RecodeReply recode(RecodeRequest request) {
    Caller caller = access.admin();
    Access.Place place = access.place(request.getNamespace());
    Recoding recoding =
        Recoding.of(access.confirmed().namespace(request.getNamespace()).orElseThrow());
    Command command =
        request.getStop()
            ? new StopRecoding(caller, recoding)
            : new StartRecoding(caller, recoding);
    long bytes = mutations.submit(place.replica(), caller, request.getId(), command).id();
    return RecodeReply.newBuilder().setBytes(bytes).build();
  }

  private static Namespace.CodingRule rule(CodingInfo coding) {
    try {
      return new Namespace.CodingRule(
          new Coding(coding.getData(), coding.getParity()),
          Translation.size(coding.getAfterSeconds()));
    } catch (IllegalArgumentException e) {
      throw Translation.invalid(
          "no coding has %s fragments of data and %s of parity"
              .formatted(
                  Integer.toUnsignedString(coding.getData()),
                  Integer.toUnsignedString(coding.getParity())));
    }
  }

  private static Compression compression(int number) {
    return Compression.ofNumber(number)
        .orElseThrow(
            () ->
                new Failure(
                    ErrorCode.INVALID_ARGUMENT,
                    "this server knows no compression " + Integer.toUnsignedString(number)));
  }

  /// Says how long what is removed can be brought back.
  NamespaceReply keepRemoved(SetTrashRequest request) {
    return changed(
        request.getId(),
        caller -> new SetTrash(caller, request.getNamespace(), request.getSeconds()));
  }

  private NamespaceReply changed(RequestId id, Function<Caller, Command> command) {
    return reply(change(id, command));
  }

  private NamespaceReply reply(Namespace namespace) {
    return NamespaceReply.newBuilder()
        .setNamespace(ClusterReplies.namespace(namespace, access.rows()))
        .build();
  }

  /// Changes a namespace and answers when the group that holds it knows it as it is now.
  ///
  /// @param command whose outcome is the namespace's id
  Namespace change(RequestId id, Function<Caller, Command> command) {
    GroupReplica root = access.root();
    Caller caller = access.admin();
    return adopted(root, mutations.submit(root, caller, id, command.apply(caller)).id());
  }

  private Namespace adopted(GroupReplica root, long changed) {
    Namespace namespace =
        calls
            .readApplied(root, view -> view.get(Namespace.key((int) changed)))
            .orElseThrow(() -> new Failure(ErrorCode.STALE, "it has been removed since"));
    GroupReplica replica = access.groups().all().get(namespace.group());
    if (!adoption.awaitAdopted(replica, namespace, ADOPTION_PATIENCE)) {
      LOG.atWarn().addKeyValue("namespace", namespace.name()).log("namespace is not adopted yet");
    }
    return namespace;
  }
}
