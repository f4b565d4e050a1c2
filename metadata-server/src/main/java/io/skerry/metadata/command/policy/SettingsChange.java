package io.skerry.metadata.command.policy;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.rules.cluster.BackupSites;
import io.skerry.metadata.rules.cluster.MetadataGroups;
import io.skerry.metadata.rules.cluster.MinSitesRules;
import io.skerry.metadata.rules.cluster.SiteRules;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.FormatLevel;
import java.util.List;
import java.util.Optional;

/// Applies settings to a new or existing namespace, and checks the rules that depend on the state
/// of the cluster. [NamespaceSettings#updatedBy] checks the others.
final class SettingsChange {
  /// A smaller group cannot survive the loss of a voter.
  private static final int MIN_VOTERS = 3;

  private final Overlay state;
  private final NamespaceSettings changes;
  private final VoterLiveness liveness;

  private SettingsChange(Overlay state, NamespaceSettings changes, VoterLiveness liveness) {
    this.state = state;
    this.changes = changes;
    this.liveness = liveness;
  }

  /// @throws RejectedException if a value is out of range
  static SettingsChange of(Overlay state, NamespaceSettings changes, VoterLiveness liveness)
      throws RejectedException {
    try {
      changes.requireValid();
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
    return new SettingsChange(state, changes, liveness);
  }

  /// Writes the namespace with its new settings.
  ///
  /// @param current the values of the settings that do not change
  /// @param before the namespace's policy before the command
  void apply(Namespace namespace, NamespaceSettings current, Namespace.Policy before)
      throws RejectedException {
    Namespace updated;
    try {
      NamespaceSettings settings = withAutoReplicas(current.updatedBy(changes));
      updated = StoredSettings.write(namespace, settings, findStore(settings));
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
    if (changes.contains(NamespaceSetting.VOTERS)) {
      setVoters(namespace, changes.get(NamespaceSetting.VOTERS));
    }
    Optional<String> leaderSite = changes.get(NamespaceSetting.LEADER_SITE);
    if (leaderSite.isPresent()) {
      requireVoterAt(namespace, leaderSite.get());
    }
    Optional<ErasureScheme> scheme = changes.get(NamespaceSetting.ERASURE_CODING);
    if (scheme.isPresent()) {
      requireEncodable(updated.policy(), scheme.get());
    }
    SiteRules.requireCompatiblePolicy(state, updated.policy());
    if (!changes.contains(NamespaceSetting.MIN_SITES)) {
      updated = MinSitesRules.withImpliedMinSites(state, before, updated);
    }
    if (updated.policy().minSites() > 1
        && (changes.contains(NamespaceSetting.MIN_SITES)
            || changes.contains(NamespaceSetting.VOTERS))) {
      MinSitesRules.requireServers(state, updated);
    }
    BackupSites.requireCompatible(state, updated);
    Optional<ErasureScheme> former =
        namespace
            .policy()
            .erasureRule()
            .map(Namespace.ErasureRule::scheme)
            .filter(it ->
                changes.contains(NamespaceSetting.ERASURE_CODING)
                    && !scheme.equals(Optional.of(it)));
    state.put(former.map(updated::withFormerScheme).orElse(updated));
  }

  /// A replica count that an administrator has chosen, directly or through sites, stays as it is.
  private NamespaceSettings withAutoReplicas(NamespaceSettings settings) throws RejectedException {
    boolean constrained = !settings.get(NamespaceSetting.SITES).isUnconstrained();
    Optional<Boolean> requested = changes.find(NamespaceSetting.AUTO_REPLICAS);
    if (requested.orElse(false)) {
      if (constrained) {
        throw invalid("auto-replicas cannot be combined with sites, which fix the replica count");
      }
      if (!state.hasFormat(FormatLevel.RELEASE_0_2)) {
        throw invalid(FormatLevel.notFinalized("auto-replicas"));
      }
    }
    boolean chosen = constrained || changes.contains(NamespaceSetting.REPLICAS);
    return chosen && requested.isEmpty()
        ? settings.with(NamespaceSetting.AUTO_REPLICAS, false)
        : settings;
  }

  private Optional<ExternalStore> findStore(NamespaceSettings settings) throws RejectedException {
    Optional<String> name = settings.get(NamespaceSetting.STORE);
    Optional<ExternalStore> store =
        state.scanAll(ExternalStore.all()).stream()
            .filter(it -> !it.removed() && name.equals(Optional.of(it.name())))
            .findFirst();
    if (name.isPresent() && store.isEmpty()) {
      throw invalid(
          "No store is named " + name.get() + "; see skerry store list and skerry store add");
    }
    return store;
  }

  private static void requireEncodable(Namespace.Policy policy, ErasureScheme scheme)
      throws RejectedException {
    if (!scheme.canEncode(policy.chunkBytes(), policy.blockBytes())) {
      throw invalid(
          ("Chunks of %d bytes in blocks of %d cannot be erasure-coded: %s needs chunks of at"
                  + " least %d bytes and %d blocks, and blocks below 1 MiB")
              .formatted(
                  policy.chunkBytes(),
                  policy.blockBytes(),
                  scheme,
                  ErasureScheme.MIN_CHUNK_BYTES,
                  scheme.data()));
    }
  }

  /// Records the desired voters. The group's leader then changes its membership one at a time.
  private void setVoters(Namespace namespace, List<String> servers) throws RejectedException {
    List<String> voters = servers.stream().distinct().sorted().toList();
    if (!voters.isEmpty()
        && (voters.size() < MIN_VOTERS || voters.size() > VoterLiveness.MAX_VOTERS)) {
      throw invalid(
          "voters must name %d to %d different metadata servers"
              .formatted(MIN_VOTERS, VoterLiveness.MAX_VOTERS));
    }
    for (String voter : voters) {
      if (!VoterLiveness.requirePeer(state, voter).isActive() || !liveness.up().contains(voter)) {
        throw notPermitted("Metadata server " + voter + " is down or being removed");
      }
    }
    MetadataGroup group = MetadataGroups.of(state, namespace);
    if (!voters.equals(group.voters())) {
      state.put(new MetadataGroup(group.number(), group.initialVoters(), voters));
    }
  }

  private void requireVoterAt(Namespace namespace, String site) throws RejectedException {
    List<Peer> voters =
        state.scanAll(Peer.all()).stream()
            .filter(MetadataGroups.of(state, namespace)::isVoter)
            .toList();
    if (voters.stream().noneMatch(peer -> peer.location().site().equals(site))) {
      List<String> sites = voters.stream().map(SettingsChange::siteOf).distinct().toList();
      throw invalid(
          "Site %s has no voting metadata server; voters are at: %s"
              .formatted(site, String.join(", ", sites)));
    }
    if (voters.stream()
        .filter(it -> it.location().site().equals(site))
        .allMatch(Peer::tieBreaker)) {
      throw invalid("Site " + site + " has only a tie-breaker, which never stays leader");
    }
  }

  /// The site of an initial member is unknown until its first heartbeat.
  private static String siteOf(Peer peer) {
    String site = peer.location().site();
    return site.isEmpty() ? "unknown (" + peer.name() + " has not reported yet)" : site;
  }
}
