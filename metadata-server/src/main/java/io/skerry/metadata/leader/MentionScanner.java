package io.skerry.metadata.leader;

import io.skerry.metadata.command.identity.ScanMentions;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.account.Mentions;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Indexes the IDs in the files that a data group stored before its upgrade.
final class MentionScanner {
  /// Bounds one run, so that other tasks are not starved.
  private static final int MAX_STEPS = 32;

  private final GroupReplica replica;

  MentionScanner(GroupReplica replica) {
    this.replica = replica;
  }

  void run() throws InterruptedException, ExecutionException, TimeoutException {
    for (int step = 0;
        step < MAX_STEPS && replica.isLeader() && replica.readApplied(Mentions::isScanDue);
        step++) {
      ServiceCommands.submit(replica, new ScanMentions());
    }
  }
}
