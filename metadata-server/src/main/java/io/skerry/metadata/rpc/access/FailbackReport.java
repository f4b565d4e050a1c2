package io.skerry.metadata.rpc.access;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.mirror.MirroredPolicy;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.proto.rpc.DirectoryPathInfo;
import io.skerry.proto.rpc.PolicyInfo;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Tells the administrators what a failback did with the former primary's policy.
final class FailbackReport {
  private static final String NONE = "none";

  private final RootGroupSnapshot rows;
  private final String site;
  private final Map<InodeId, String> paths = new TreeMap<>();
  private final List<String> missing = new ArrayList<>();

  /// @param directories this side's directories by those of the former primary
  FailbackReport(
      RootGroupSnapshot rows,
      AccessTarget target,
      PolicyInfo info,
      Map<InodeId, InodeId> directories) {
    this.rows = rows;
    site = target.link().config().peer().siteName();
    for (DirectoryPathInfo sent : info.getDirectoriesList()) {
      String path = '/' + target.namespace().name() + '/' + sent.getPath().replaceFirst("^/", "");
      InodeId found = directories.get(new InodeId(sent.getInode()));
      if (found == null) {
        missing.add("the shares of " + path + ", which was not found");
      } else {
        paths.put(found, path);
      }
    }
  }

  /// Returns a line for each change of the former primary that the current one had not made too.
  List<String> changes(MirroredPolicy.Merge merge) {
    Map<String, String> own = values(merge.own());
    Map<String, String> base = values(merge.seenByPeer());
    Map<String, String> peer = values(merge.peer());
    Map<String, String> result = values(merge.failback());
    Set<String> subjects = new TreeSet<>(base.keySet());
    subjects.addAll(peer.keySet());
    List<String> conflicts = new ArrayList<>();
    List<String> applied = new ArrayList<>();
    for (String subject : subjects) {
      String before = base.getOrDefault(subject, NONE);
      String here = own.getOrDefault(subject, NONE);
      String there = peer.getOrDefault(subject, NONE);
      if (there.equals(before) || there.equals(here)) {
        continue;
      }
      String line = subject + ": " + result.getOrDefault(subject, NONE);
      if (here.equals(before)) {
        applied.add(line);
      } else {
        conflicts.add(
            "%s (conflict: %s at %s, %s at %s)"
                .formatted(line, there, site, here, rows.siteName()));
      }
    }
    conflicts.addAll(applied);
    return conflicts;
  }

  /// Returns a line for the shares that could not be merged.
  ///
  /// @param sent the former primary's policy, including the shares without an ACL entry here
  List<String> omissions(MirroredPolicy sent, MirroredPolicy.Merge merge) {
    List<String> lines = new ArrayList<>(missing);
    sent.roles().shares().stream()
        .filter(it -> !merge.peer().roles().shares().contains(it))
        .filter(it -> !merge.seenByPeer().roles().shares().contains(it))
        .forEach(it -> lines.add("the " + subject(it) + ", whose ACL entry was not merged"));
    return lines;
  }

  private Map<String, String> values(MirroredPolicy policy) {
    Roles roles = policy.roles();
    Map<String, String> values = new TreeMap<>(policy.settings().texts());
    values.put("owner", rows.accounts().userName(policy.uid()));
    values.put("role of everybody", roles.defaultRole().toString());
    roles
        .users()
        .forEach(
            (id, role) -> values.put("role of " + name(Share.Grantee.user(id)), role.toString()));
    roles
        .groups()
        .forEach(
            (id, role) -> values.put("role of " + name(Share.Grantee.group(id)), role.toString()));
    roles.shares().forEach(it -> values.put(subject(it), it.role().toString()));
    return values;
  }

  private String subject(Share share) {
    return "share of %s with %s"
        .formatted(
            paths.getOrDefault(share.directory(), "inode " + share.directory().value()),
            name(share.grantee()));
  }

  private String name(Share.Grantee grantee) {
    return grantee.tag() == Acl.Tag.USER
        ? "user:" + rows.accounts().userName(grantee.id())
        : "group:" + rows.accounts().groupName(grantee.id());
  }
}
