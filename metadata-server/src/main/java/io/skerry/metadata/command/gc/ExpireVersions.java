package io.skerry.metadata.command.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.version.VersionRetention;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.VersionPolicy;
import java.util.List;

/// Deletes file versions that retention no longer covers, and some of those in discarded
/// directories. Outcome: the number of `names` processed.
///
/// @param policy the policy that selected the versions; they are kept if it has changed since
/// @param names names that may have more versions than the policy allows
public record ExpireVersions(
    int namespace, VersionPolicy policy, List<Long> generations, List<VersionName> names)
    implements Command {
  @Override
  public Outcome execute(Overlay state) {
    VersionRetention retention = new VersionRetention(state, namespace);
    if (policy.equals(VersionRetention.policy(state, namespace))) {
      retention.delete(generations);
    }
    int trimmed = 0;
    while (trimmed < names.size() && state.size() < VersionRetention.MAX_ROWS) {
      retention.trim(names.get(trimmed++));
    }
    retention.purgeDiscarded();
    return Outcome.done((long) trimmed);
  }
}
