package io.skerry.metadata.command.cluster;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.rules.account.ChosenIds;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Optional;

/// Initializes the root group of a new cluster. Idempotent.
///
/// @param adminKeyHash see [Credential.Device]
public record Bootstrap(
    String cluster,
    long incarnation,
    int formatLevel,
    int dataGroups,
    List<Secret> secrets,
    String admin,
    String adminKeyHash)
    implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ClusterIdentity identity = new ClusterIdentity(cluster, incarnation, formatLevel, dataGroups);
    Optional<ClusterIdentity> existing = state.get(ClusterIdentity.singletonKey());
    if (existing.isPresent()) {
      if (existing.get().equals(identity)) {
        return Outcome.done();
      }
      throw new RejectedException(
          ErrorCode.WRONG_CLUSTER,
          "The state already belongs to cluster " + existing.get().cluster());
    }
    AccountName.requireAccount(admin);
    state.put(identity);
    secrets.forEach(state::put);
    state.put(new User(admin, 0, 0, List.of()));
    state.put(new UserGroup(admin, 0));
    state.put(initialDevice());
    int lastId =
        formatLevel < FormatLevel.RELEASE_0_2
            ? ChosenIds.LAST_SYSTEM_ID
            : ChosenIds.FIRST_AUTOMATIC_ID - 1;
    state.put(new Counter(Counter.Kind.UID, 0, lastId));
    state.put(new Counter(Counter.Kind.GID, 0, lastId));
    MapVersions.bump(state);
    return Outcome.done();
  }

  private Credential initialDevice() {
    long createdAtSeconds = incarnation >>> Short.SIZE; // a timestamp and 16 random bits
    return new Credential(
        Credential.initialDeviceId(incarnation),
        Role.ADMIN,
        admin,
        createdAtSeconds * 1_000,
        Credential.NEVER,
        CredentialTerms.NONE.withDefaultNote("created with the cluster"),
        Credential.Device.of(adminKeyHash));
  }
}
