package io.skerry.metadata.server;

import io.skerry.metadata.model.Node;
import io.skerry.metadata.placement.ClusterTrial;
import io.skerry.proto.types.Role;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Says what would move if storage nodes came and went: `simulate --spec FILE`.
///
/// The file is JSON and has `copies`, `groupsPerNode`, `balancePercent`, `contentBytes`, and
/// `nodes`: each with `name`, `site`, `rack`, `capacityBytes`, and `change`: `none`, `added` or
/// `drained`.
final class TrialRun {
  private static final double TEBIBYTE = 1L << 40;
  private static final String ROW = "%-8s %7s %7s %18s %12s %14s";

  private final List<Node> there = new ArrayList<>();
  private final List<Node> added = new ArrayList<>();
  private final List<Integer> drained = new ArrayList<>();
  private final ClusterTrial.Rules rules;
  private final long contentBytes;
  private final boolean json;

  private TrialRun(Settings settings) throws Refusal {
    rules =
        new ClusterTrial.Rules(
            settings.small("copies", 3),
            settings.small("groupsPerNode", MetadataConfig.PLACEMENT_GROUPS_PER_NODE_DEFAULT),
            settings.small("balancePercent", 10));
    contentBytes = settings.number("contentBytes");
    json = settings.text("output", "table").equals("json");
    for (Settings entry : settings.sections("nodes")) {
      take(entry);
    }
    settings.finish();
  }

  private void take(Settings entry) throws Refusal {
    int id = there.size() + added.size() + 1;
    long capacity = entry.number("capacityBytes");
    Node node =
        new Node(
            id,
            entry.text("name"),
            Role.STORAGE,
            new Node.Place(entry.text("site"), entry.text("rack")),
            "",
            true,
            new Node.Space(capacity, capacity));
    String change = entry.text("change", "none");
    entry.finish();
    if (change.equals("added")) {
      added.add(node);
      return;
    }
    there.add(node);
    if (change.equals("drained")) {
      drained.add(id);
    }
  }

  /// What is to be printed.
  static List<String> lines(Path spec) throws Refusal {
    return new TrialRun(Settings.readJson(spec)).lines();
  }

  private List<String> lines() throws Refusal {
    ClusterTrial trial;
    try {
      trial = new ClusterTrial(there, List.of(), contentBytes, rules);
    } catch (IllegalArgumentException e) {
      throw new Refusal(String.valueOf(e.getMessage()), e);
    }
    ClusterTrial.Result now = trial.change(List.of(), List.of());
    ClusterTrial.Result then = trial.change(added, drained);
    if (json) {
      return List.of("{\"now\":" + json(now) + ",\"then\":" + json(then) + "}");
    }
    return List.of(
        ROW.formatted("", "nodes", "groups", "used %: min-max", "moved TiB", "to one node"),
        row("now", now),
        row("then", then));
  }

  private static String row(String when, ClusterTrial.Result result) {
    return ROW.formatted(
        when,
        result.nodes(),
        result.groups(),
        String.format(Locale.ROOT, "%.1f - %.1f", result.lowest(), result.highest()),
        String.format(Locale.ROOT, "%.2f", result.moved() / TEBIBYTE),
        String.format(Locale.ROOT, "%.2f", result.movedToOne() / TEBIBYTE));
  }

  private static String json(ClusterTrial.Result result) {
    return String.format(
        Locale.ROOT,
        "{\"nodes\":%d,\"placementGroups\":%d,\"usedPercentMin\":%.2f,\"usedPercentAverage\":%.2f,"
            + "\"usedPercentMax\":%.2f,\"movedBytes\":%d,\"movedBytesToOneNode\":%d}",
        result.nodes(),
        result.groups(),
        result.lowest(),
        result.average(),
        result.highest(),
        result.moved(),
        result.movedToOne());
  }
}
