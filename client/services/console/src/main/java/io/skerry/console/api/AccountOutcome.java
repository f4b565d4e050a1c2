package io.skerry.console.api;

import io.skerry.client.admin.AccountChange;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import java.util.List;

/// The response to a change of an account.
///
/// @param mirrorWarnings the sites at which the change must be repeated
public record AccountOutcome(List<String> mirrorWarnings) {
  /// Makes a change.
  interface Action {
    void run() throws IOException;
  }

  static AccountOutcome of(ClusterAdmin cluster, AccountChange change, Action action)
      throws IOException {
    var outcome = new AccountOutcome(cluster.credentials().mirrorWarnings(change));
    action.run();
    return outcome;
  }
}
