package io.skerry.metadata.rpc.access;

import io.skerry.metadata.command.identity.AdoptAccounts;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.AdoptAccountsReply;
import io.skerry.proto.rpc.AdoptAccountsRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ShellCommand;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// Adopts the accounts of a lost site. Retries are safe.
final class AdoptionCalls {
  private static final int ACCOUNTS_PER_COMMAND = 200;

  private final HandlerDependencies shared;

  AdoptionCalls(HandlerDependencies shared) {
    this.shared = shared;
  }

  AdoptAccountsReply adopt(AdoptAccountsRequest request) {
    BlockingPolicy.requireBlockingThread();
    Caller caller = shared.resolver().authorization().requireAdmin();
    GroupReplica root = shared.resolver().root();
    RootGroupSnapshot rows = shared.resolver().linearizableSnapshot();
    String site = RequestMapper.sanitize(request.getSite());
    List<LinkedAccount> all = shared.calls().scan(root, view -> view.scanAll(LinkedAccount.all()));
    Set<String> clusters = clustersNamed(site, all, rows.clusterId());
    rows.namespaces().forEach(it -> requireIndependent(it, clusters, site));
    List<LinkedAccount> accounts =
        all.stream()
            .filter(it -> it.history().exists() && clusters.stream().anyMatch(it::hasHome))
            .toList();
    List<String> users =
        accounts.stream()
            .filter(it -> !it.isGroup())
            .flatMap(it -> rows.accounts().userByUid(it.id()).stream())
            .map(User::name)
            .toList();
    var _ = shared.calls().scan(root, view -> requireAdoptable(view, rows, users));
    for (var keys :
        accounts.stream()
            .map(LinkedAccount::key)
            .gather(Gatherers.windowFixed(ACCOUNTS_PER_COMMAND))
            .toList()) {
      var _ =
          shared
              .mutations()
              .submitWithoutSession(
                  root, caller, new AdoptAccounts(shared.mutations().nowMillis(), clusters, keys));
    }
    Audit.record(caller.principal(), "AdoptAccounts " + site, "done");
    return AdoptAccountsReply.newBuilder().addAllUsers(users).build();
  }

  private static Set<String> clustersNamed(String site, List<LinkedAccount> accounts, String own) {
    List<LinkedAccount> foreign =
        accounts.stream()
            .filter(it -> !it.origin().site().isEmpty() && !it.keys().getFirst().home().equals(own))
            .toList();
    Set<String> clusters =
        foreign.stream()
            .filter(it -> it.origin().site().equals(site))
            .map(it -> it.keys().getFirst().home())
            .collect(Collectors.toCollection(TreeSet::new));
    if (clusters.isEmpty()) {
      String known =
          foreign.stream()
              .map(it -> it.origin().site())
              .distinct()
              .sorted()
              .collect(Collectors.joining(", "));
      throw RpcException.notFound(
          "no account comes from a site named \""
              + site
              + '"'
              + (known.isEmpty() ? "" : "; accounts come from: " + known));
    }
    return clusters;
  }

  /// Checks all users first, so that a refusal changes nothing.
  private static boolean requireAdoptable(
      StateReader view, RootGroupSnapshot rows, List<String> users) throws RejectedException {
    for (ImportedProviderAccount it :
        users.stream()
            .flatMap(user -> rows.accounts().importedProviderAccount(user).stream())
            .toList()) {
      AdoptAccounts.requireAdoptable(
          it, rows.accounts().provider(), view.get(ProviderAccount.key(it.person())));
    }
    return true;
  }

  /// A site that is still a partner is not lost, and a replica's roles are not its own.
  private void requireIndependent(Namespace namespace, Set<String> clusters, String site) {
    for (Mirror link :
        shared
            .calls()
            .read(
                shared.resolver().replica(namespace.group()),
                view -> view.mirrors(namespace.id()))) {
      if (clusters.contains(link.config().peer().clusterId())) {
        throw new RpcException(
            ErrorCode.NOT_PERMITTED,
            "site %s is still a partner; if it is permanently lost, first run: %s"
                .formatted(site, ShellCommand.of("skerry mirror delete %s", link.name())));
      }
      if (link.config().isReceiving()
          && !Collections.disjoint(namespace.roles().audience(), clusters)) {
        throw new RpcException(
            ErrorCode.NOT_PERMITTED,
            "/%s is a replica here; first make this cluster its primary"
                .formatted(namespace.name()));
      }
    }
  }
}
