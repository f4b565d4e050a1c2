package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.User;
import io.skerry.metadata.model.UserGroup;
import io.skerry.metadata.rpc.RequestMapper;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Names of users and groups as POSIX ids: a name of group 0, or a plain number.
public final class PosixNames {
  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  private final RequestResolver access;

  public PosixNames(RequestResolver access) {
    this.access = access;
  }

  public int uid(String name) {
    return id(name, "user", rows -> rows.user(name).map(User::uid));
  }

  public int gid(String name) {
    return id(name, "group", rows -> rows.userGroup(name).map(UserGroup::gid));
  }

  /// No name begins with a digit, and to miss one costs a question to the leader of group 0.
  private int id(String name, String what, Function<RootGroupSnapshot, Optional<Integer>> lookup) {
    if (NUMBER.matcher(name).matches()) {
      return Integer.parseInt(name);
    }
    return access
        .find(lookup)
        .orElseThrow(() -> RequestMapper.invalid("no " + what + " \"" + name + '"'));
  }
}
