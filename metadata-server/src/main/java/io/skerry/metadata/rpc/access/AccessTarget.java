package io.skerry.metadata.rpc.access;

import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.proto.types.AccountIdMap;
import java.util.Map;
import java.util.function.Consumer;

/// The side of a link that imports an access document.
///
/// @param data the local replica of the namespace's metadata group
/// @param ids translates the document's uids and gids to local ones
/// @param users the local users that this link may change, by the document's uids; never uid 0
/// @param notices receives what the administrator should know; repetitions are dropped
record AccessTarget(
    Namespace namespace,
    GroupReplica data,
    Mirror link,
    AccountIdMap ids,
    Map<Integer, User> users,
    Consumer<String> notices) {
  /// Returns the ID of the cluster that sent the document.
  String partner() {
    return link.config().peer().clusterId();
  }
}
