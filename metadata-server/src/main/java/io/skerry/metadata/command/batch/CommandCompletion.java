package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.delegation.DelegatedCommand;
import io.skerry.metadata.command.delegation.WriteDelegationRules;
import io.skerry.metadata.rules.account.Mentions;
import io.skerry.metadata.rules.chunk.ReencryptionQueue;
import io.skerry.metadata.rules.feed.DentryChanges;
import io.skerry.metadata.rules.history.HistoryCapture;
import io.skerry.metadata.rules.history.SuccessorTracker;
import io.skerry.metadata.rules.object.BucketNames;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.quota.VersionCharges;
import io.skerry.metadata.rules.version.VersionedDirectories;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;

/// Adds the changes that follow from those of any command. Every execution path calls it once.
final class CommandCompletion {
  private CommandCompletion() {}

  /// Updates back references, creates the version that a write calls for, captures history, queues
  /// data under old keys for re-encryption, records IDs, bucket names, then deletes unreferenced
  /// chunks and ACLs.
  ///
  /// @param overlay the command's changes
  /// @param before the state before the command
  static DentryChanges apply(Overlay overlay, StateReader before, Caller caller, Command command) {
    DentryChanges entries = DentryChanges.apply(overlay, before);
    WriteDelegationRules.trackAncestors(overlay, entries.added());
    VersionedDirectories.assignVersions(overlay);
    SaveTracker.apply(overlay, caller, command);
    HistoryCapture.apply(overlay, before);
    VersionCharges.apply(overlay, before);
    SuccessorTracker.apply(overlay, before, entries.removed(), entries.added());
    ReencryptionQueue.track(overlay);
    Mentions.track(overlay);
    BucketNames.track(overlay, before, entries.removed(), entries.added(), caller);

    overlay.runDeferred();
    if (command instanceof DelegatedCommand delegated) {
      delegated.applyTimes(overlay, entries.added());
    }
    return entries;
  }
}
