package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.types.PosixId;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Resolves user and group names, or decimal IDs, to POSIX IDs.
public final class PosixNames {

  private final RequestResolver resolver;
  private final boolean foreign;

  public PosixNames(RequestResolver resolver) {
    this(resolver, /* foreign= */ false);
  }

  private PosixNames(RequestResolver resolver, boolean foreign) {
    this.resolver = resolver;
    this.foreign = foreign;
  }

  /// Returns a resolver for the names of another cluster. A number stands for an ID that has no
  /// account there, so it must have none here.
  public PosixNames foreign() {
    return new PosixNames(resolver, /* foreign= */ true);
  }

  public int uid(String name) {
    return id(name, "user", rows -> rows.user(name).map(User::uid), RootGroupSnapshot::userName);
  }

  public int gid(String name) {
    return id(
        name,
        "group",
        rows -> rows.userGroup(name).map(UserGroup::gid),
        RootGroupSnapshot::groupName);
  }

  /// Tries the numeric form first: names never start with a digit, and a lookup miss costs a round
  /// trip to the root group's leader.
  private int id(
      String name,
      String kind,
      Function<RootGroupSnapshot, Optional<Integer>> lookup,
      BiFunction<RootGroupSnapshot, Integer, String> nameOf) {
    OptionalInt number = PosixId.parse(name);
    if (number.isPresent()) {
      String account =
          foreign
              ? resolver
                  .find(rows -> Optional.of(nameOf.apply(rows, number.getAsInt())))
                  .orElseThrow()
              : name;
      if (PosixId.parse(account).isEmpty()) {
        throw RpcException.invalid(
            ("%s ID %s has no name at the source but belongs to \"%s\" at the target;"
                    + " give it a name with `skerry %s create` in both clusters")
                .formatted(kind, name, account, kind));
      }
      return number.getAsInt();
    }
    return resolver.find(lookup).orElseThrow(() -> unknown(kind, RequestMapper.sanitize(name)));
  }

  private RpcException unknown(String kind, String name) {
    String remedy = " at the target; run `skerry " + kind + " create " + name + "` there";
    return RpcException.invalid("unknown " + kind + " \"" + name + '"' + (foreign ? remedy : ""));
  }
}
