package io.skerry.metadata.leader;

import io.skerry.metadata.command.identity.EndLinks;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.LinkLocation;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.permission.LinkScope;
import io.skerry.metadata.state.View;
import io.skerry.proto.types.MirrorConfig;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Revokes the share links whose target is missing in two consecutive runs, on the root group's
/// leader. A bound link stops working when its target is deleted; this only removes its row. Also
/// removes expired links. Not thread-safe.
public final class LinkMonitor {
  static final Duration INTERVAL = Duration.ofSeconds(20);

  private static final Logger LOG = LoggerFactory.getLogger(LinkMonitor.class);
  private static final int MAX_PER_RUN = 1_000;

  private final LocalGroups groups;
  private final RootGroupCache rootCache;
  private final InstantSource clock;

  /// The IDs of the links whose target was missing in the previous run.
  private Set<String> missing = Set.of();

  public LinkMonitor(LocalGroups groups, RootGroupCache rootCache, InstantSource clock) {
    this.groups = groups;
    this.rootCache = rootCache;
    this.clock = clock;
  }

  public void step() throws InterruptedException, ExecutionException, TimeoutException {
    Set<String> before = missing;
    missing = new HashSet<>();
    if (!groups.root().isLeader()) {
      return;
    }
    RootGroupSnapshot rows = rootCache.current();
    long now = clock.millis();
    List<RowKey<Credential>> ended = new ArrayList<>();
    for (Namespace namespace : rows.namespaces()) {
      List<Credential> links = rows.credentials().links(namespace.name());
      if (!links.isEmpty()) {
        findMissing(namespace, links);
      }
      for (Credential link : links) {
        boolean lost = before.contains(link.id()) && missing.contains(link.id());
        if ((lost || !link.isValidAt(now)) && ended.size() < MAX_PER_RUN) {
          ended.add(link.key());
          LOG.atInfo()
              .addKeyValue("link", link.id())
              .addKeyValue("reason", lost ? "its target was deleted" : "expired")
              .log("share link ended");
        }
      }
    }
    if (!ended.isEmpty()) {
      ServiceCommands.submit(groups.root(), new EndLinks(now, ended));
    }
  }

  /// Returns whether a mirror may still bring a link's target, with a round or a failback. The site
  /// that has the target ends the link then.
  private static boolean mayArrive(Mirror mirror, Credential link, boolean bound) {
    boolean imported = link.origin().isImported();
    return mirror.config().isReceiving()
        ? imported || bound
        : imported
            && bound
            && (mirror.role() == MirrorConfig.Role.PEER || mirror.promotion().promoted());
  }

  /// A replica that lags might not have the target yet, so the read is linearizable.
  private void findMissing(Namespace namespace, List<Credential> links)
      throws InterruptedException {
    Optional<GroupReplica> replica = groups.group(namespace.group());
    if (replica.isEmpty()) {
      return;
    }
    CompletableFuture<View> pending = replica.get().linearizableView();
    try {
      View view = pending.get(1, TimeUnit.SECONDS);
      List<Mirror> mirrors = view.mirrors(namespace.id());
      boolean bound = LinkScope.areBound(view, namespace.id());
      links.stream()
          .filter(link -> mirrors.stream().noneMatch(it -> mayArrive(it, link, bound)))
          .filter(link -> LinkLocation.find(view.forHistory(), namespace.id(), link).isEmpty())
          .forEach(link -> missing.add(link.id()));
    } catch (ExecutionException | TimeoutException e) {
      // No file changes while the group is unavailable, and the others must still be checked.
    } finally {
      var _ = pending.thenAccept(View::close);
    }
  }
}
