package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.types.PosixId;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/// Resolves user and group names, or decimal IDs, to POSIX IDs.
public final class PosixNames {
  private final RequestResolver resolver;

  public PosixNames(RequestResolver resolver) {
    this.resolver = resolver;
  }

  public int uid(String name) {
    return id(name, "user", rows -> rows.accounts().user(name).map(User::uid));
  }

  public int gid(String name) {
    return id(name, "group", rows -> rows.accounts().userGroup(name).map(UserGroup::gid));
  }

  /// Tries the numeric form first: names never start with a digit, and a lookup miss costs a round
  /// trip to the root group's leader.
  private int id(String name, String kind, Function<RootGroupSnapshot, Optional<Integer>> lookup) {
    OptionalInt number = PosixId.parse(name);
    if (number.isPresent()) {
      return number.getAsInt();
    }
    return resolver
        .find(lookup)
        .orElseThrow(() ->
            RpcException.invalid("unknown " + kind + " \"" + RequestMapper.sanitize(name) + '"'));
  }
}
