package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.access.ImportAccounts;
import io.skerry.metadata.command.access.ImportWithdrawals;
import io.skerry.metadata.command.identity.ImportCredentials;
import io.skerry.metadata.command.policy.ImportPolicy;
import io.skerry.metadata.command.withdrawal.ReplayWithdrawals;
import io.skerry.metadata.rules.withdrawal.WithdrawalRecorder;
import io.skerry.metadata.state.Overlay;

/// Records the withdrawals among a command's changes.
final class WithdrawalCompletion {
  private WithdrawalCompletion() {}

  static void apply(Overlay overlay, Command command, long nowMillis) {
    switch (command) {
      // The log has the entries that these commands apply.
      case ReplayWithdrawals _, ImportWithdrawals _ -> {}
      case ImportAccounts _, ImportCredentials _, ImportPolicy _ ->
          WithdrawalRecorder.apply(overlay, nowMillis, /* imported= */ true);
      default -> WithdrawalRecorder.apply(overlay, nowMillis, /* imported= */ false);
    }
  }
}
