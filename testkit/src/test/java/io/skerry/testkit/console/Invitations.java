package io.skerry.testkit.console;

import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.Invitation;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.time.Duration;
import java.util.List;

/// Invites users whom an earlier step or test may have created.
public final class Invitations {
  private static final Duration TTL = Duration.ofHours(1);

  private Invitations() {}

  /// Invites a new user, or another device of an existing one.
  public static Invitation of(ClusterAdmin cluster, String user) throws SkerryException {
    return cluster.findUser(user).isPresent()
        ? cluster.inviteDevice(Role.USER, user, "", TTL, TokenScope.FULL)
        : cluster.invite(user, List.of(), TTL);
  }
}
