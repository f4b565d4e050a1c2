package io.skerry.metadata.rpc.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.auth.Impersonation;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests impersonation between the accounts of two sites.
final class ImpersonationPolicyTest {
  private static final int SHIFT = 1 << 30;
  private static final List<IdRange> RANGE = List.of(new IdRange(1000, 1999));
  private static final User LOCAL =
      new User("local", 1000, 1000, List.of()).withImpersonatedUids(RANGE);
  private static final User MOUNTER =
      new User("mounter", 1001, 1001, List.of()).withImpersonatedUids(RANGE);

  private final RootGroupSnapshot rows = snapshot();

  private static RootGroupSnapshot snapshot() {
    MetadataFixture fixture = new MetadataFixture();
    fixture.runOk(state -> {
      List.of(
              LOCAL,
              MOUNTER,
              new User("other", 1500, 1500, List.of()),
              new User("alice", 1000 ^ SHIFT, 77, List.of()))
          .forEach(state::put);
      state.put(LinkedAccount.reserved(1001, List.of(new AccountKey(false, "a", 1001))));
      state.put(LinkedAccount.reserved(1000 ^ SHIFT, List.of(new AccountKey(false, "a", 1000))));
      state.put(LinkedAccount.reserved(77, List.of(new AccountKey(true, "a", 1000))));
      return Outcome.done();
    });
    return new RootGroupSnapshot(1, fixture.store());
  }

  private Caller as(User user, int id) {
    Caller caller = new Caller("user/" + user.name(), user.uid(), user.gid(), List.of(), false);
    return ImpersonationPolicy.effectiveCaller(
        caller, user, new Impersonation(id, id, List.of()), rows);
  }

  @Test
  void importedUserClaimsTheIdsOfItsHome() {
    assertEquals(
        List.of(1000 ^ SHIFT, 77), List.of(as(MOUNTER, 1000).uid(), as(MOUNTER, 1000).gid()));
    assertEquals(1500 ^ SHIFT, as(MOUNTER, 1500).uid());
    assertEquals(1600, as(MOUNTER, 1600).uid());
  }

  @Test
  void localRangeDoesNotReachImportedUsers() {
    assertEquals(1500, as(LOCAL, 1500).uid());
    assertEquals(
        ErrorCode.NOT_PERMITTED, assertThrows(RpcException.class, () -> as(LOCAL, 1001)).code());
  }
}
