package io.skerry.metadata.leader;

import io.skerry.metadata.command.share.BindLegacyLinks;
import io.skerry.metadata.command.share.ConvertShares;
import io.skerry.metadata.command.share.RemoveConvertedShares;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.conversion.Accounts;
import io.skerry.metadata.rules.conversion.ShareConversion;
import io.skerry.metadata.rules.permission.AccountNames;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Converts the shares and share links that a data group has from format level 1, once the upgrade
/// is finalized. The group's leader changes the inodes, and the root group's leader then removes
/// the old shares. All progress is in rows, so any server can continue.
final class ShareConverter {
  private static final Logger LOG = LoggerFactory.getLogger(ShareConverter.class);

  /// Bounds one run, so that other tasks are not starved.
  private static final int MAX_STEPS = 32;

  private static final int PAGE_ROWS = 512;

  private final GroupReplica replica;
  private final GroupReplica root;
  private final RootGroupCache rootCache;
  private final InstantSource clock;

  ShareConverter(
      GroupReplica replica, GroupReplica root, RootGroupCache rootCache, InstantSource clock) {
    this.replica = replica;
    this.root = root;
    this.rootCache = rootCache;
    this.clock = clock;
  }

  void run() throws InterruptedException, ExecutionException, TimeoutException {
    int steps = MAX_STEPS;
    for (Namespace namespace : rootCache.current().namespaces()) {
      if (namespace.group() != replica.group()) {
        continue;
      }
      for (; steps > 0 && isDue(namespace, ShareConversion::needsLinks); steps--) {
        bindLinks(namespace);
      }
      for (; steps > 0 && isDue(namespace, ShareConversion::needsStep); steps--) {
        Accounts accounts = accounts(rootCache.readLinearizable());
        ServiceCommands.submit(
            replica, new ConvertShares(EpochNanos.now(clock), namespace.id(), accounts, PAGE_ROWS));
      }
      if (root.isLeader() && !namespace.roles().shares().isEmpty()) {
        finish(namespace);
      }
    }
  }

  private boolean isDue(Namespace namespace, Predicate<ShareConversion> test) {
    return replica.isLeader() && select(namespace, test).isPresent();
  }

  /// Returns the data group's row of a namespace, if its conversion passes a test.
  private Optional<Namespace> select(Namespace namespace, Predicate<ShareConversion> test) {
    return replica.readApplied(
        view -> view.get(namespace.key()).filter(it -> test.test(new ShareConversion(view, it))));
  }

  /// The read is linearizable, because a link that it missed would end.
  private void bindLinks(Namespace namespace)
      throws InterruptedException, ExecutionException, TimeoutException {
    List<Credential> links = rootCache.readLinearizable().credentials().links(namespace.name());
    List<BindLegacyLinks.Target> page =
        replica.readApplied(view ->
            links.stream()
                .map(BindLegacyLinks.Target::of)
                .filter(it -> it.isPending(view, namespace.id()))
                .limit(BindLegacyLinks.MAX_LINKS)
                .toList());
    boolean last = page.size() < BindLegacyLinks.MAX_LINKS;
    ServiceCommands.submit(
        replica, new BindLegacyLinks(EpochNanos.now(clock), namespace.id(), page, last));
  }

  private void finish(Namespace namespace)
      throws InterruptedException, ExecutionException, TimeoutException {
    Optional<Namespace> converted = select(namespace, it -> it.isComplete(clock.millis()));
    if (converted.isPresent()) {
      ServiceCommands.submit(
          root, new RemoveConvertedShares(namespace.id(), converted.get().roles().shares()));
      LOG.atInfo().addKeyValue("namespace", namespace.name()).log("shares converted");
    }
  }

  private static Accounts accounts(RootGroupSnapshot rows) {
    AccountNames names =
        new AccountNames() {
          @Override
          public String user(int uid) {
            return rows.accounts().userName(uid);
          }

          @Override
          public String group(int gid) {
            return rows.accounts().groupName(gid);
          }
        };
    return new Accounts(
        rows.accounts().users().stream().map(rows::caller).toList(),
        names,
        ShareConverter::grantId);
  }

  /// Never 0. Changing this function would let a restore bring back removed shares.
  static long grantId(String text) {
    UUID digest = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    return (digest.getMostSignificantBits() ^ digest.getLeastSignificantBits()) | 1;
  }
}
