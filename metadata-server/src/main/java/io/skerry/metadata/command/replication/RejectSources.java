package io.skerry.metadata.command.replication;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.List;

/// Records that a fetching node received data that does not match the committed digest. The
/// source's replica stops counting until the source has verified or replaced it. The report cannot
/// be proven, so the replica remains a source of last resort, and each fetch can reject it only
/// once. Outcome: the number of new reports.
public record RejectSources(int reporter, List<Source> sources) implements Command {
  /// The replica that was read.
  public record Source(int node, int pg, ChunkId chunk) {}

  public RejectSources {
    sources = List.copyOf(sources);
  }

  @Override
  public Outcome execute(Overlay state) {
    long recorded = 0;
    for (Source source : sources) {
      if (isNew(state, reporter, source)) {
        reject(state, source);
        recorded++;
      }
    }
    return Outcome.done(recorded);
  }

  private void reject(Overlay state, Source source) {
    MissingReplica fetch =
        state.get(MissingReplica.key(reporter, source.pg(), source.chunk())).orElseThrow();
    state.put(fetch.withRejectedSource(source.node()));
    if (state.get(MissingReplica.key(source.node(), source.pg(), source.chunk())).isEmpty()) {
      ReplaceCorruptReplicas.markForReplacement(state, source.node(), source.pg(), source.chunk());
    }
  }

  /// Returns whether the reporter is fetching the chunk and has not yet rejected this member.
  public static boolean isNew(StateReader state, int reporter, Source source) {
    return source.node() != reporter
        && state
            .get(PlacementGroup.key(source.pg()))
            .flatMap(group -> group.member(source.node()))
            .isPresent()
        && state
            .get(MissingReplica.key(reporter, source.pg(), source.chunk()))
            .filter(row -> !row.rejectedSources().contains(source.node()))
            .isPresent();
  }
}
