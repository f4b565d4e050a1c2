package io.skerry.metadata.command.policy;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Namespace.ErasureRule;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.MetadataGroups;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.cluster.ReplicatedGroups;
import io.skerry.metadata.rules.cluster.SiteRules;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.proto.types.VersionPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Changes settings of one or more namespaces atomically. Rules that span several settings are
/// checked against the new values. Outcome: the id of the first namespace.
///
/// @param names the namespaces; a change of replicas or sites must name all that share their
///   placement groups
/// @param liveness the metadata servers that are running; used only to validate voters
public record UpdateNamespace(
    Caller caller, List<String> names, NamespaceUpdate update, VoterLiveness liveness)
    implements Command {
  static final long MAX_TRASH_SECONDS = 10L * 365 * 86_400;

  /// Larger inline files would delay other entries in the Raft log.
  private static final int MAX_INLINE_BYTES = 64 << 10;

  /// Leaves room for manual snapshots below the limit of a namespace.
  private static final int MAX_SCHEDULED_SNAPSHOTS = 1_000;

  /// A smaller group cannot survive the loss of a voter.
  private static final int MIN_VOTERS = 3;

  public UpdateNamespace {
    names = names.stream().distinct().toList();
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    if (names.isEmpty()) {
      throw invalid("Specify a namespace");
    }
    if (update.versions().orElse(0) > 0) {
      RestorePoints.requireSupported(state);
    }
    List<Namespace> namespaces = new ArrayList<>();
    for (String name : names) {
      namespaces.add(Namespaces.requireByName(state, name));
    }
    for (Namespace namespace : new ReplicationChange(state, namespaces, update).apply()) {
      if (update.voters().isPresent()) {
        setVoters(state, namespace, update.voters().get());
      }
      if (!update.leaderSite().orElse("").isEmpty()) {
        requireVoterAt(state, namespace, update.leaderSite().orElseThrow());
      }
      Namespace updated = patched(namespace);
      SiteRules.requireCompatiblePolicy(state, updated.policy());
      state.put(updated);
    }
    ReplicatedGroups.reopenRequired(state);
    MapVersions.bump(state);
    return Outcome.done((long) namespaces.getFirst().id());
  }

  private Namespace patched(Namespace namespace) throws RejectedException {
    long bytes = update.quotaBytes().orElse(namespace.quota().bytes());
    long inodes = update.quotaInodes().orElse(namespace.quota().inodes());
    if (bytes < 0 || inodes < 0) {
      throw invalid("A quota must not be negative");
    }
    long trash = update.trash().map(Duration::toSeconds).orElse(namespace.trashSeconds());
    if (trash < 0 || trash > MAX_TRASH_SECONDS) {
      throw invalid("The trash retention must be between zero and ten years");
    }
    Namespace.Policy policy = namespace.policy();
    return namespace
        .withQuota(new Namespace.Quota(bytes, inodes))
        .withTrashSeconds(trash)
        .withInlineBytes(
            validInlineThreshold(update.inlineThreshold().orElse(policy.inlineBytes())))
        .withCompression(update.compression().orElse(policy.compression()))
        .withErasureRule(erasureCoding(policy))
        .withAsyncSites(update.asyncSites().orElse(policy.asyncSites()))
        .withHistory(history(namespace.history()))
        .withVersions(versions(namespace.versions()))
        .withLeaderSite(update.leaderSite().orElse(namespace.leaderSite()));
  }

  private VersionPolicy versions(VersionPolicy current) throws RejectedException {
    int count = update.versions().orElse(current.count());
    long age = update.versionsMaxAge().map(Duration::toSeconds).orElse(current.maxAgeSeconds());
    if (count < 0 || count > VersionPolicy.MAX_COUNT) {
      throw invalid("versions must be 0 to " + VersionPolicy.MAX_COUNT);
    }
    if (age < 0 || age > MAX_TRASH_SECONDS) {
      throw invalid("versions-max-age must be between zero and ten years");
    }
    if (count == 0 && age != 0 && age != current.maxAgeSeconds()) {
      throw invalid("versions-max-age requires file versions; also set versions=N");
    }
    return new VersionPolicy(count, count == 0 ? 0 : age);
  }

  private HistoryPolicy history(HistoryPolicy current) throws RejectedException {
    HistoryPolicy next =
        new HistoryPolicy(
            update.snapshotsHourly().orElse(current.hourly()),
            update.snapshotsDaily().orElse(current.daily()),
            update.snapshotsWeekly().orElse(current.weekly()),
            update.historyMaxBytes().orElse(current.maxBytes()),
            update.historyMaxRows().orElse(current.maxRows()));
    if (next.hourly() < 0
        || next.daily() < 0
        || next.weekly() < 0
        || (long) next.hourly() + next.daily() + next.weekly() > MAX_SCHEDULED_SNAPSHOTS) {
      throw invalid("A schedule can keep 0 to " + MAX_SCHEDULED_SNAPSHOTS + " snapshots in total");
    }
    if (next.maxBytes() < 0 || next.maxRows() < 0) {
      throw invalid("A history limit must not be negative");
    }
    return next;
  }

  static int validInlineThreshold(int bytes) throws RejectedException {
    if (bytes < 0 || bytes > MAX_INLINE_BYTES) {
      throw invalid("inline-threshold must be 0 to " + MAX_INLINE_BYTES + " bytes");
    }
    return bytes;
  }

  private Optional<ErasureRule> erasureCoding(Namespace.Policy policy) throws RejectedException {
    Optional<ErasureRule> current =
        update.disableErasureCoding() ? Optional.empty() : policy.erasureRule();
    long defaultAge = NamespaceUpdate.DEFAULT_ERASURE_CODING_AFTER.toSeconds();
    long currentAge = current.map(ErasureRule::afterSeconds).orElse(defaultAge);
    long age = update.erasureCodingAfter().map(Duration::toSeconds).orElse(currentAge);
    if (age < 0) {
      throw invalid("erasure-coding-after must not be negative");
    }
    Optional<ErasureScheme> scheme =
        update.erasureCoding().or(() -> current.map(ErasureRule::scheme));
    if (scheme.isEmpty() && age != defaultAge) {
      throw invalid("erasure-coding-after requires erasure coding; also set erasure-coding=rs-K-M");
    }
    if (update.erasureCoding().isPresent()) {
      requireEncodable(policy, update.erasureCoding().get());
    }
    return scheme.map(it -> new ErasureRule(it, age));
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
  private void setVoters(Overlay state, Namespace namespace, List<String> servers)
      throws RejectedException {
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

  private static void requireVoterAt(Overlay state, Namespace namespace, String site)
      throws RejectedException {
    List<Peer> voters =
        state.scanAll(Peer.all()).stream()
            .filter(MetadataGroups.of(state, namespace)::isVoter)
            .toList();
    if (voters.stream().noneMatch(peer -> peer.location().site().equals(site))) {
      List<String> sites = voters.stream().map(UpdateNamespace::siteOf).distinct().toList();
      throw invalid(
          "Site %s has no voting metadata server; voters are at: %s"
              .formatted(site, String.join(", ", sites)));
    }
  }

  /// The site of an initial member is unknown until its first heartbeat.
  private static String siteOf(Peer peer) {
    String site = peer.location().site();
    return site.isEmpty() ? "unknown (" + peer.name() + " has not reported yet)" : site;
  }
}
