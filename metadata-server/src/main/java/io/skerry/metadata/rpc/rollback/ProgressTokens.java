package io.skerry.metadata.rpc.rollback;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.skerry.metadata.codec.RollbackRows;
import io.skerry.metadata.codec.WithdrawalRows;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.rollback.RecordRollback;
import io.skerry.metadata.command.withdrawal.RecordReplay;
import io.skerry.metadata.command.withdrawal.ReplayWithdrawals;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.rollback.RevocationEntry;
import io.skerry.metadata.model.withdrawal.WithdrawalSegment;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.rules.withdrawal.WithdrawalRecorder;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.state.LogPosition;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.View;
import io.skerry.proto.stored.ProgressClaim;
import io.skerry.proto.stored.ProgressToken;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Role;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Issues progress tokens to witnesses, and records a rollback if one presents a token for a state
/// that the cluster no longer includes. It then replays the withdrawals in the token. Tokens are
/// encrypted, so that a witness can neither forge nor read them. Thread-safe.
///
/// A server that was rolled back to before a rotation of the MAC secret cannot decrypt a token, so
/// a token also has the succession proofs of the earlier secrets. Only the proof of a server's
/// newest secret counts, which makes a retired secret useless for raising a false alarm.
public final class ProgressTokens {
  static final int MAX_BYTES = 64 << 10;

  /// Short, because a storage node's heartbeat waits for it.
  private static final long CONFIRM_MILLIS = 750;

  /// Covers the accounts and namespaces that were created after a witness received its token.
  private static final int ID_MARGIN = 1_000;

  private final RequestResolver resolver;
  private final Mutations mutations;
  private final KeyRing keys;

  /// Every storage node renews its token each second, so only administrators get a long tail.
  private final WithdrawalTail shortTail = new WithdrawalTail(8 << 10);

  private final WithdrawalTail longTail = new WithdrawalTail(48 << 10);

  public ProgressTokens(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.mutations = shared.mutations();
    this.keys = shared.keys();
  }

  /// Checks the caller's token and returns the next, or an empty one if it is current. An invalid
  /// token is ignored.
  ///
  /// @throws RpcException if the token could not be checked, or its proof could not be recorded;
  ///   the witness then keeps it
  public ByteString exchange(ByteString presented) {
    BlockingPolicy.requireBlockingThread();
    RootGroupSnapshot rows = resolver.snapshot();
    if (rows.keys().macSecrets().isEmpty()) {
      return ByteString.EMPTY;
    }
    ProgressToken token = parse(presented);
    checkSuccession(rows, token);
    Optional<ProgressClaim> claim =
        rows.keys().macSecrets().stream()
            .flatMap(
                mac -> ProgressCipher.open(keys.progressTokenKey(mac), token.getSealed()).stream())
            .findFirst();
    claim.ifPresent(this::check);
    ProgressClaim current = currentClaim();
    if (claim.filter(it -> it.getPositionsList().equals(current.getPositionsList())).isPresent()) {
      return ByteString.EMPTY;
    }
    byte[] key = keys.progressTokenKey(KeyRing.signing(rows.keys().macSecrets()));
    return ProgressToken.newBuilder()
        .setSealed(ProgressCipher.seal(key, current))
        .setWithdrawalSequence(current.getWithdrawals().getTo().getSequence())
        .addAllSuccessionProofs(
            rows.keys().macRotation().successionProofs().stream().map(ByteString::fromHex).toList())
        .build()
        .toByteString();
  }

  private static ProgressToken parse(ByteString token) {
    try {
      return ProgressToken.parseFrom(token.size() > MAX_BYTES ? ByteString.EMPTY : token);
    } catch (InvalidProtocolBufferException e) {
      return ProgressToken.getDefaultInstance();
    }
  }

  private ProgressClaim currentClaim() {
    ProgressClaim.Builder claim = ProgressClaim.newBuilder().setIssuedMillis(mutations.nowMillis());
    for (GroupReplica replica : resolver.groups().all()) {
      try (View view = replica.appliedView()) {
        claim.addPositions(RollbackRows.message(LogPosition.of(view)));
        if (replica.group() == 0) {
          if (WithdrawalLog.isEnabled(view)) {
            boolean admin = CurrentCall.identity().role() == Role.ADMIN;
            claim.setWithdrawals((admin ? longTail : shortTail).of(view));
          }
          claim
              .setLastAccountId(
                  Math.max(view.counter(Counter.Kind.UID, 0), view.counter(Counter.Kind.GID, 0)))
              .setLastNamespaceId(view.counter(Counter.Kind.NAMESPACE, 0));
        }
      }
    }
    return claim.build();
  }

  private void check(ProgressClaim claim) {
    // The root group comes first, so a data group that was lost entirely is never looked up.
    for (int group = 0; group < claim.getPositionsCount(); group++) {
      GroupReplica replica = resolver.replica(group);
      LogPosition position = RollbackRows.position(claim.getPositions(group));
      if (!GroupCalls.await(replica.includes(position), replica, CONFIRM_MILLIS)) {
        RecordRollback.Loss loss = group == 0 ? replay(claim) : RecordRollback.Loss.NONE;
        record(
            "%s has proof of changes until %s"
                .formatted(witness(), Instant.ofEpochSecond(claim.getIssuedMillis() / 1_000)),
            claim.getIssuedMillis(),
            loss,
            issuedIds(claim));
        return;
      }
    }
  }

  private RecordRollback.Loss replay(ProgressClaim claim) {
    if (!claim.hasWithdrawals() || resolver.snapshot().formatLevel() < FormatLevel.RELEASE_0_2) {
      return RecordRollback.Loss.UNKNOWN;
    }
    WithdrawalSegment tail = WithdrawalRows.segment(claim.getWithdrawals());
    if (!resolver.groups().root().readApplied(view -> WithdrawalLog.includes(view, tail.to()))) {
      ReplayWithdrawals.of(List.of(tail), mutations.nowMillis()).forEach(this::submit);
      submit(new RecordReplay(witness(), List.of(tail), List.of(tail.to()), /* current= */ false));
    }
    return RecordRollback.Loss.SUPPLIED;
  }

  private void submit(Command command) {
    mutations.submitWithoutSession(resolver.root(), Caller.SERVICE, command);
  }

  /// A user's primary group has the same number, so uids and gids skip alike.
  private static List<Counter> issuedIds(ProgressClaim claim) {
    return List.of(
        new Counter(Counter.Kind.UID, 0, claim.getLastAccountId() + ID_MARGIN),
        new Counter(Counter.Kind.GID, 0, claim.getLastAccountId() + ID_MARGIN),
        new Counter(Counter.Kind.NAMESPACE, 0, claim.getLastNamespaceId() + ID_MARGIN));
  }

  private void checkSuccession(RootGroupSnapshot rows, ProgressToken token) {
    Secret newest = rows.keys().newestMacSecret();
    byte[] proof = keys.successionProof(newest);
    if (token.getSuccessionProofsList().stream()
            .anyMatch(it -> MessageDigest.isEqual(proof, it.toByteArray()))
        && resolver.linearizableSnapshot().keys().newestMacSecret().version() == newest.version()) {
      // The proof has no time, so its entry is what keeps it from being used twice.
      var entry = new RevocationEntry(-newest.version(), 0, WithdrawalRecorder.ROTATE_MAC);
      if (!resolver.snapshot().rollback().knows(entry)) {
        record(
            witness() + " has proof of a later MAC secret, which hides the withdrawals that it saw",
            mutations.nowMillis(),
            RecordRollback.Loss.UNKNOWN,
            List.of());
        submit(state -> {
          state.put(state.rollback().withLost(entry));
          return Outcome.done();
        });
      }
    }
  }

  private static String witness() {
    return CurrentCall.identity().principal();
  }

  private void record(
      String evidence, long provedMillis, RecordRollback.Loss loss, List<Counter> issued) {
    var command = new RecordRollback(mutations.nowMillis(), evidence, provedMillis, loss, issued);
    if (resolver.groups().root().readApplied(command::isNew)) {
      submit(command);
      Audit.record(witness(), "RecordRollback " + evidence, "done");
    }
  }
}
