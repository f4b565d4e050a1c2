package io.skerry.metadata.rpc.fs;

import com.google.protobuf.ByteString;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.chunk.ShareIndex;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.ListShares;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.ListSharesReply;
import io.skerry.proto.rpc.ListSharesRequest;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.PosixId;
import io.skerry.proto.types.TokenScope;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Implements the call that lists shares, from the local replicas of the metadata groups.
record ShareListing(RequestResolver resolver, GroupCalls calls) {
  ListSharesReply list(ListSharesRequest request) {
    BlockingPolicy.requireBlockingThread();
    var _ = resolver.root();
    List<Namespace> namespaces = resolver.linearizableSnapshot().namespaces();
    if (!request.getNamespace().isEmpty()) {
      namespaces =
          List.of(
              resolver
                  .locateFiles(request.getNamespace(), Optional.of(Duration.ZERO), List.of())
                  .namespace());
    }
    byte[] after = request.getAfter().toByteArray();
    int first = after.length < Integer.BYTES ? 0 : ByteBuffer.wrap(after).getInt();
    ListSharesReply.Builder reply = ListSharesReply.newBuilder();
    for (Namespace namespace :
        namespaces.stream().sorted(Comparator.comparingInt(Namespace::id)).toList()) {
      if (namespace.id() >= first && resolver.authorization().isInScope(namespace.name())) {
        Optional<RowKey<ShareIndex>> position =
            namespace.id() == first
                ? Optional.of(new RowKey<>(Table.SHARE_INDEX, after))
                : Optional.empty();
        ListShares.Page page = page(request, namespace, position);
        page.entries().stream()
            .filter(it -> isSelected(it, request.getPath()))
            .forEach(it -> add(reply, namespace, it));
        if (page.last().isPresent()) {
          return reply.setNext(ByteString.copyFrom(page.last().get().bytes())).build();
        }
      }
    }
    return reply.build();
  }

  private ListShares.Page page(
      ListSharesRequest request, Namespace namespace, Optional<RowKey<ShareIndex>> after) {
    Caller user = resolver.caller();
    List<Name> path =
        Stream.of(request.getPath().split("/", -1))
            .filter(it -> !it.isEmpty())
            .skip(1)
            .map(RequestMapper::name)
            .toList();
    return calls.scan(
        resolver.replica(namespace.group()),
        view -> {
          StateReader state = view.forHistory();
          var query = new ListShares(user.in(state, namespace), namespace);
          if (request.getReceived()) {
            Caller member = user.isConfined() ? user : user.withoutPrivileges(TokenScope.FULL);
            return new ListShares.Page(
                new ListShares(member.in(state, namespace), namespace).received(state),
                Optional.empty());
          }
          return request.getCovering()
              ? new ListShares.Page(query.covering(state, path), Optional.empty())
              : query.page(state, after);
        });
  }

  /// A share in the trash has no path, and is listed with its namespace.
  private static boolean isSelected(ListShares.Entry entry, String selected) {
    return entry
        .path()
        .map(it -> (it + '/').startsWith(selected + '/') || selected.startsWith(it + '/'))
        .orElse(selected.lastIndexOf('/') <= 0);
  }

  /// The share of a deleted account admits nobody, because its ID is not assigned again.
  private void add(ListSharesReply.Builder reply, Namespace namespace, ListShares.Entry entry) {
    RootGroupSnapshot rows = resolver.snapshot();
    Share share = entry.share();
    int id = share.grantee().id();
    boolean user = share.grantee().tag() == Acl.Tag.USER;
    String name = user ? rows.accounts().userName(id) : rows.accounts().groupName(id);
    if (PosixId.parse(name).isEmpty()) {
      reply
          .addSharesBuilder()
          .setPath(entry.path().orElse(""))
          .setFile(entry.file())
          .setRole(share.role().number())
          .setGrantor(rows.accounts().userName(share.grantor()))
          .getShareBuilder()
          .setNamespace(namespace.name())
          .setDirectory(share.directory().value())
          .setGrantee((user ? "user:" : "group:") + name);
    }
  }
}
