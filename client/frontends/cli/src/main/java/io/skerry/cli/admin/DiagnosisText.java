package io.skerry.cli.admin;

import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.Diagnosis;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.admin.UserAccount;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.Subject;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.AdminState;
import io.skerry.proto.types.PlacementState;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Formats a diagnosis for `skerry explain`.
final class DiagnosisText {
  private final List<String> lines = new ArrayList<>();

  private DiagnosisText() {}

  static List<String> lines(Diagnosis diagnosis) {
    DiagnosisText text = new DiagnosisText();
    diagnosis.details().ifPresent(it -> text.details(diagnosis.subject(), it));
    diagnosis.activities().forEach(it -> text.indented(it.line()));
    for (HealthProblem problem : diagnosis.problems()) {
      String subject =
          problem.subject().equals(diagnosis.subject()) ? "" : problem.subject() + ": ";
      text.indented(
          problem
              .code()
              .tag(
                  subject
                      + problem.description()
                      + (problem.automaticAction().isEmpty()
                          ? ""
                          : "; " + problem.automaticAction())));
      text.indented(
          "operator action: "
              + (problem.operatorAction().isEmpty() ? "none" : problem.operatorAction()));
    }
    if (diagnosis.problems().isEmpty()) {
      text.indented(diagnosis.healthy() ? "no action needed" : "unhealthy; see: skerry health");
    }
    return text.lines;
  }

  private void indented(String line) {
    lines.add("  " + line);
  }

  private void details(Subject subject, Diagnosis.Details details) {
    switch (details) {
      case Diagnosis.Server server -> server(server);
      case Diagnosis.Namespace(NamespaceStatus namespace) -> namespace(namespace);
      case Diagnosis.User(UserAccount user) ->
          lines.add(
              "%s: user, uid %d, primary group %s"
                  .formatted(user.name(), Integer.toUnsignedLong(user.uid()), user.group()));
      case Diagnosis.MetadataGroup(ClusterDescription.MetadataGroup group) ->
          lines.add(
              "%s: voters %s; leader %s"
                  .formatted(
                      subject, String.join(", ", group.members()), group.leader().orElse("none")));
      case Diagnosis.PlacementGroup group -> placementGroup(group);
      case Diagnosis.File file -> file(subject, file);
    }
  }

  private void server(Diagnosis.Server server) {
    ClusterDescription.Node node = server.node();
    String location =
        node.site().isEmpty() ? "" : " at site " + node.site() + ", rack " + node.rack();
    String address = node.address().isEmpty() ? "" : ", " + node.address();
    lines.add(
        node.name()
            + ": "
            + node.subject().kind().noun()
            + location
            + address
            + ", "
            + node.displayState());
    if (node.role() == Role.STORAGE) {
      storageNode(node, server.placement());
    } else if (node.role() == Role.METADATA) {
      String votes =
          server.voterIn().stream().map(String::valueOf).collect(Collectors.joining(", "));
      indented(
          node.adminState() == AdminState.LEARNER
              ? "learner (non-voting replica) in all metadata groups"
              : "voter in " + (votes.isEmpty() ? "no metadata group" : "metadata groups " + votes));
      server.leaderOf().forEach(group -> indented("leader of metadata group " + group));
    }
  }

  private void storageNode(ClusterDescription.Node node, Diagnosis.Placement placement) {
    Map<PlacementState, Integer> states = placement.groups();
    int all = states.values().stream().mapToInt(Integer::intValue).sum();
    String breakdown =
        states.entrySet().stream()
            .map(it -> it.getValue() + " " + it.getKey())
            .collect(Collectors.joining(", ", ": ", ""));
    indented(
        "member of "
            + all
            + " placement groups"
            + (states.getOrDefault(PlacementState.FULL, 0) == all ? "" : breakdown));
    node.usedPercent().ifPresent(used -> indented(used + "% of capacity used"));
    moving(states.getOrDefault(PlacementState.MOVING, 0), "off");
    moving(placement.movingIn(), "to");
  }

  private void moving(int groups, String direction) {
    if (groups > 0) {
      indented(
          "%d placement groups are moving %s this node to balance usage or spread replicas"
              .formatted(groups, direction));
    }
  }

  private void namespace(NamespaceStatus namespace) {
    lines.add(
        "/%s: namespace, owner %s, %s"
            .formatted(namespace.name(), namespace.owner(), policy(namespace)));
    if (!namespace.get(NamespaceSetting.TRASH).isZero()) {
      indented("trash: " + namespace.settings().text(NamespaceSetting.TRASH));
    }
  }

  private static String policy(NamespaceStatus namespace) {
    return "replicas %d, min-replicas %d, metadata group %d"
        .formatted(
            namespace.get(NamespaceSetting.REPLICAS),
            namespace.get(NamespaceSetting.MIN_REPLICAS),
            namespace.metadataGroup());
  }

  private void placementGroup(Diagnosis.PlacementGroup details) {
    ClusterDescription.PlacementGroup group = details.group();
    String layout =
        group.stripe() == 0
            ? group.replicas() + " replicas"
            : "one shard of each chunk in the stripe of pg/" + group.stripe();
    lines.add("pg/" + group.id() + ": " + layout + ", epoch " + group.epoch());
    for (Diagnosis.Member member : details.members()) {
      String summary =
          member
              .node()
              .map(it -> it.name() + " at site " + it.site() + ", " + it.state())
              .orElse("node " + member.id() + ", unknown");
      indented(summary + (member.state() == PlacementState.FULL ? "" : ", " + member.state()));
    }
  }

  private void file(Subject path, Diagnosis.File file) {
    NamespaceStatus namespace = file.namespace();
    String type =
        switch (file.type()) {
          case DIRECTORY -> "directory";
          case REGULAR -> "file";
          case SYMBOLIC_LINK -> "symbolic link";
          default -> "special file";
        };
    lines.add(
        "%s: %s, %d bytes, owner %s, version %d"
            .formatted(path, type, file.size(), file.owner(), file.version()));
    indented(
        "encrypted in chunks of up to %d bytes; %s%s"
            .formatted(
                namespace.chunkBytes(),
                policy(namespace),
                file.inline() ? " (stores files of this size inline)" : ""));
    if (namespace.get(NamespaceSetting.ERASURE_CODING).isPresent()) {
      indented("erasure-coding: " + namespace.settings().text(NamespaceSetting.ERASURE_CODING));
      indented(
          "erasure-coding-after: "
              + namespace.settings().text(NamespaceSetting.ERASURE_CODING_AFTER));
    }
    warning(file.replicas()).ifPresent(this::indented);
  }

  /// Returns empty if the replicas were located and all their nodes are up.
  static Optional<String> warning(Diagnosis.Replicas replicas) {
    String names = String.join(", ", replicas.down());
    if (replicas.unavailableBytes() > 0) {
      return Optional.of(
          ("%d bytes are stored only on nodes that are down (%s) and are unreadable unless they can"
                  + " be reconstructed from other shards; run: skerry fsck --data")
              .formatted(replicas.unavailableBytes(), names));
    }
    return replicas.down().isEmpty()
        ? replicas.failure().map(it -> "cannot locate replicas: " + it)
        : Optional.of(
            ("some replicas are on storage nodes that are down (%s); to check that the file is"
                    + " still readable, run: skerry fsck --data")
                .formatted(names));
  }
}
