package io.skerry.client.internal.admin;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.spi.HostAccount;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.HostAccountInfo;
import io.skerry.proto.rpc.ListHostAccountsRequest;
import java.util.List;

/// Lists a cluster's accounts for a mount, and transfers them again only after a change.
public final class HostAccountCalls implements HostAccount.Source {
  private final MetadataCalls calls;
  private List<HostAccount> accounts = List.of();
  private long index;

  public HostAccountCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  @Override
  public synchronized List<HostAccount> list(String path) throws SkerryException {
    var request = ListHostAccountsRequest.newBuilder().setKnownIndex(index).build();
    var reply = calls.queryCluster(ClusterServiceGrpc.getListHostAccountsMethod(), request);
    if (reply.getIndex() != index) {
      index = reply.getIndex();
      accounts = reply.getAccountsList().stream().map(HostAccountCalls::account).toList();
    }
    return accounts;
  }

  private static HostAccount account(HostAccountInfo it) {
    return new HostAccount(
        it.getGroup(), it.getId(), it.getClaimedId(), it.getName(), it.getChosenId(), it.getOwn());
  }
}
