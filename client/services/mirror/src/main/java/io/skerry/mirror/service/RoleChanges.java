package io.skerry.mirror.service;

import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.MirroredAccess;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.link.Link;
import io.skerry.mirror.link.LinkSide;
import io.skerry.mirror.link.MirrorPlanner;
import io.skerry.mirror.link.MirrorPlanner.Step;
import io.skerry.mirror.link.Requests;
import io.skerry.mirror.link.Stopwatch;
import io.skerry.proto.types.MirrorConfig.FreezeReason;
import io.skerry.proto.types.MirrorConfig.Request;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.sync.Side;
import io.skerry.sync.namespace.DivergenceRescue;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Executes the planner's steps that end by changing a row. Not thread-safe.
public final class RoleChanges {
  private static final Duration SHORT_ROUND = Duration.ofSeconds(1);
  private static final int MAX_CATCH_UP_ROUNDS = 10;
  private static final int MAX_LISTED = 50;
  private static final int MAX_LINE_CHARS = 300;

  /// Runs a one-way round, as `Rounds.copy` does.
  public interface Copier {
    void copy(Side source) throws IOException;
  }

  private final Link link;
  private final Copier rounds;

  public RoleChanges(Link link, Copier rounds) {
    this.link = link;
    this.rounds = rounds;
  }

  /// Does a step's work and stores its row, unless that has changed since the step was planned.
  public void execute(Step step) throws IOException {
    MirrorLink changed = step.changed();
    switch (step.action()) {
      case CATCH_UP -> catchUp(step.side());
      case LAST_ROUND -> lastRound(step.side());
      case RESCUE -> changed = recordRescue(step, rescue(step.side()));
      default -> {}
    }
    LinkSide side = link.on(step.side());
    if (needsStatement(side.row(), changed)) {
      side.update(changed, link.on(step.side().other()).stateRole());
    } else {
      side.update(changed);
    }
    if (!step.message().isEmpty()) {
      link.log().accept(step.message());
    }
  }

  /// Returns whether a cluster accepts the change only with its partner's signed role.
  private static boolean needsStatement(MirrorLink row, MirrorLink changed) {
    return (row.role() == Role.REPLICA && changed.role() == Role.PRIMARY)
        || MirrorPlanner.isFrozen(changed, FreezeReason.SUPERSEDED);
  }

  /// Each round copies what was written during the previous one. Stops when they cease to shrink.
  private void catchUp(Side source) throws IOException {
    Duration previous = ChronoUnit.FOREVER.getDuration();
    for (int i = 0; i < MAX_CATCH_UP_ROUNDS; i++) {
      Stopwatch round = new Stopwatch();
      rounds.copy(source);
      if (!round.exceeds(SHORT_ROUND) || round.exceeds(previous)) {
        return;
      }
      previous = round.elapsed();
    }
  }

  private void lastRound(Side source) throws IOException {
    rounds.copy(source);
    if (link.on(source).differsFrom(link.on(source.other()).row().recoveryPoint().orElseThrow())) {
      throw new IOException("the source changed during the last round");
    }
  }

  /// Returns the part of the failback's result that tells where the old primary's data is.
  private String rescue(Side side) throws IOException {
    LinkSide old = link.on(side);
    LinkSide primary = link.on(side.other());
    // A frozen side cannot change without a new epoch, so a repetition can use the same snapshot.
    String last = "before-failback-" + old.row().id() + '-' + old.row().epoch();
    old.preserve(last);
    Optional<MirrorRecoveryPoint> common = primary.row().recoveryPoint();
    if (common.isPresent() && old.hasSnapshot(common.get().snapshot())) {
      old.commit(common.get(), Set.of());
    }
    // After a restore, the old side's own recovery point is one that the primary has received only
    // if the primary's is not older.
    String base =
        old.row()
            .recoveryPoint()
            .filter(
                own -> common.isPresent() && !own.sourceTime().isAfter(common.get().sourceTime()))
            .map(MirrorRecoveryPoint::snapshot)
            .orElse("");
    String before = "before-merge-" + old.row().id() + '-' + old.row().epoch();
    boolean merges = !base.isEmpty() && old.differsFrom(old.row().recoveryPoint().orElseThrow());
    if (merges) {
      primary.preserve(before);
    }
    String site = link.rows().site(side);
    // Removals and quotas must precede the files. Shares of 0.1.0 need their directories.
    Set<String> policy = new LinkedHashSet<>(mergePolicy(old, primary).notices());
    DivergenceRescue.Result result =
        DivergenceRescue.run(old.tree(), base, last, primary.tree(), site);
    MirroredAccess.Imported shares = mergePolicy(old, primary);
    policy.addAll(shares.notices());
    return "\nthe files of %s remain in its snapshot %s".formatted(site, last)
        + (merges
            ? "\nits changes were merged; the snapshot %s at %s has the earlier state"
                .formatted(before, link.rows().site(side.other()))
            : "")
        + section("roles and settings that changed at " + site, List.copyOf(policy))
        + (shares.omissions().isEmpty()
            ? ""
            : section("shares that were not merged", shares.omissions()))
        + section("conflict copies", result.copies().values().stream().toList())
        + section(
            "changes that were not applied",
            result.unapplied().stream()
                .map(it -> it.kind().name().toLowerCase(Locale.ROOT) + ' ' + it.path())
                .toList());
  }

  private static MirroredAccess.Imported mergePolicy(LinkSide old, LinkSide primary)
      throws SkerryException {
    MirrorLink from = old.row();
    MirrorLink to = primary.row();
    String snapshot = to.recoveryPoint().map(MirrorRecoveryPoint::snapshot).orElse("");
    MirroredAccess.Document document =
        old.access()
            .export(from.namespace(), from.id(), new MirroredAccess.Selection(0, snapshot, true));
    return primary.access().apply(to.namespace(), to.id(), document, Set.of());
  }

  private static String section(String title, List<String> lines) {
    return "\n"
        + title
        + ": "
        + lines.size()
        + lines.stream()
            .limit(MAX_LISTED)
            .map(line -> "\n  " + abbreviate(line.replace('\n', '?')))
            .collect(Collectors.joining())
        + (lines.size() > MAX_LISTED ? "\n  ..." : "");
  }

  /// The summary has a limited length, which one path must not use up.
  private static String abbreviate(String line) {
    int half = MAX_LINE_CHARS / 2;
    return line.length() <= MAX_LINE_CHARS
        ? line
        : line.substring(0, half) + "..." + line.substring(line.length() - half);
  }

  /// Stores the summary in the request, where it survives a crash. Returns the step's row.
  private MirrorLink recordRescue(Step step, String summary) throws IOException {
    link.on(step.side().other()).modify(row -> withSummary(row, summary));
    return withSummary(step.changed(), summary);
  }

  private static MirrorLink withSummary(MirrorLink row, String summary) {
    return Requests.pending(row, Request.Kind.FAILBACK).isPresent()
        ? Requests.with(row, Request.State.PENDING, summary)
        : row;
  }
}
