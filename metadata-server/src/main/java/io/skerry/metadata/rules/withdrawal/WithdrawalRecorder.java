package io.skerry.metadata.rules.withdrawal;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.state.Overlay;
import java.util.ArrayList;
import java.util.List;

/// Appends to the withdrawal log what a command has changed in the root group, so that no command
/// can omit a withdrawal.
public final class WithdrawalRecorder {
  public static final String ROTATE_MAC = "skerry key rotate --mac";

  private WithdrawalRecorder() {}

  /// Records a command's changes, and settles the lost key changes that it repeats.
  ///
  /// @param imported see [Withdrawal#imported]
  public static void apply(Overlay state, long nowMillis, boolean imported) {
    List<RowKey<?>> keys = new ArrayList<>();
    AccessDiff.TABLES.forEach(table -> keys.addAll(state.changed(table).keySet()));
    // Data groups have copies of some of these rows, but no secrets.
    if (keys.isEmpty() || state.scan(Secret.of(Secret.Kind.MAC), 1).isEmpty()) {
      return;
    }
    boolean enabled = WithdrawalLog.isEnabled(state);
    for (AccessFact fact : AccessDiff.of(state, keys, nowMillis)) {
      if (fact instanceof AccessFact.KeyChange(String command)) {
        settle(state, command);
      }
      if (enabled && imported) {
        WithdrawalLog.recordImported(state, fact);
      } else if (enabled) {
        WithdrawalLog.record(state, fact, nowMillis);
      }
    }
    // Not logged: a restore replaces the secret anyway, and progress tokens prove its rotation.
    if (keys.stream().anyMatch(key -> isNewMacSecret(state, key))) {
      settle(state, ROTATE_MAC);
    }
  }

  private static boolean isNewMacSecret(Overlay state, RowKey<?> key) {
    return state.get(key).orElse(null) instanceof Secret secret
        && secret.kind() == Secret.Kind.MAC
        && state.before(key).isEmpty();
  }

  private static void settle(Overlay state, String command) {
    if (!state.rollback().lost().isEmpty()) {
      state.put(state.rollback().settle(it -> it.remedy().equals(command)));
    }
  }
}
