package io.skerry.metadata.command;

import io.skerry.metadata.model.MetadataGroup;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import java.util.List;

/// Says which servers vote in the group of a namespace; its leader then makes it so, one at a time.
/// Outcome: the namespace's id.
///
/// @param voters none: those of group 0, whoever they are
public record SetVoters(Caller caller, String name, List<String> voters, Electorate seen)
    implements Command {
  /// With fewer, the loss of one would stop the group for good.
  private static final int VOTERS_MIN = 3;

  public SetVoters {
    voters = voters.stream().distinct().sorted().toList();
  }

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    FormatLevels.require(state, FormatLevel.SECOND, "A group with voters of its own");
    Namespace namespace = Namespaces.named(state, name);
    if (!voters.isEmpty()
        && (voters.size() < VOTERS_MIN || voters.size() > Electorate.VOTERS_MAX)) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          "Name " + VOTERS_MIN + " to " + Electorate.VOTERS_MAX + " different metadata servers");
    }
    for (String voter : voters) {
      if (!Electorate.require(state, voter).wanted() || !seen.up().contains(voter)) {
        throw new RejectedException(
            ErrorCode.NOT_PERMITTED, "Metadata server " + voter + " is down or leaves the cluster");
      }
    }
    MetadataGroup group = MetadataGroups.of(state, namespace);
    state.put(new MetadataGroup(group.number(), group.founders(), voters));
    return Outcome.done((long) namespace.id());
  }
}
