package io.skerry.metadata.rpc;

import io.skerry.metadata.command.Caller;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.FinalizeUpgrade;
import io.skerry.metadata.membership.NodeLedger;
import io.skerry.metadata.membership.RootRows;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.proto.rpc.FinalizeUpgradeRequest;
import io.skerry.proto.rpc.UpgradeReply;

/// Format levels of the cluster and its servers.
record UpgradeCalls(Access access, Mutations mutations, NodeLedger ledger) {
  UpgradeReply describe() {
    RootRows rows = access.rows();
    return UpgradeReply.newBuilder()
        .setFormatLevel(rows.formatLevel())
        .putAllSupported(ledger.formatLevels(rows.nodes()))
        .build();
  }

  UpgradeReply raise(FinalizeUpgradeRequest request) {
    GroupReplica root = access.root();
    Caller caller = access.admin();
    Command command = new FinalizeUpgrade(caller, ledger.formatLevels(access.rows().nodes()));
    mutations.submit(root, caller, request.getId(), command);
    return describe();
  }
}
