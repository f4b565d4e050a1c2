package io.skerry.metadata.rules.conversion;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.rules.permission.AccountNames;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.PosixId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/// What the conversion needs from the root group.
///
/// @param users all users, without privileges
/// @param grantIds derives the ID of a converted share from a text that describes it. Equal texts
///   give equal IDs in every cluster, so a withdrawal also applies after a second conversion
public record Accounts(List<Caller> users, AccountNames names, ToLongFunction<String> grantIds) {
  /// Returns users whose permissions stand for everybody's, provided that these depend on nothing
  /// but the given users and user groups. Each group also gets a member that has no other group.
  List<Caller> representatives(Set<Share.Grantee> subjects) {
    Map<List<Share.Grantee>, Caller> found = new LinkedHashMap<>();
    for (Caller user : users) {
      found.putIfAbsent(subjects.stream().filter(user::is).toList(), user);
    }
    for (Share.Grantee subject : subjects) {
      boolean group = subject.tag() == Acl.Tag.GROUP;
      if (group || found.values().stream().noneMatch(it -> it.is(subject))) {
        int uid = group ? PosixId.INVALID : subject.id();
        int gid = group ? subject.id() : PosixId.INVALID;
        found.putIfAbsent(List.of(subject), new Caller("", uid, gid, List.of(), false));
      }
    }
    return List.copyOf(found.values());
  }

  /// @param place identifies the shared directory in the cluster
  Grant grant(Share share, String place, long nowNanos, boolean opensPrivate) {
    String text = place + '\0' + names.of(share.grantee());
    return new Grant(
        grantIds.applyAsLong(text),
        share.role() == NamespaceRole.READER ? 0 : grantIds.applyAsLong(text + "\0write"),
        share.grantee(),
        share.grantor(),
        share.authority(),
        nowNanos,
        opensPrivate);
  }
}
