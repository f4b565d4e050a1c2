package io.skerry.metadata.rpc.access;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import java.util.List;
import java.util.Set;

/// The side of a link that exports its access document.
///
/// @param data the local replica of the namespace's metadata group
/// @param users the users that the document carries; never uid 0
/// @param grantees the users and groups that have a share
/// @param snapshot the name of the partner's recovery point; empty if it has none
record AccessSource(
    Namespace namespace,
    GroupReplica data,
    Mirror link,
    RootGroupSnapshot rows,
    List<User> users,
    Set<Share.Grantee> grantees,
    String snapshot) {}
