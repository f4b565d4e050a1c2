package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.MirrorReport;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.LongStream;

/// Replaces the status report of a link.
public record ReportMirror(long nowMillis, MirrorAccess access, MirrorReport report)
    implements ClientCommand.Administration {

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Mirror link = access.requireHeld(state);
    if (LongStream.of(
            report.lag().toMillis(),
            report.backlogFiles(),
            report.backlogBytes(),
            report.conflicts(),
            report.divergent())
        .anyMatch(value -> value < 0)) {
      throw invalid("The lag and the counts in a mirror report must not be negative");
    }
    MirrorReport stored =
        new MirrorReport(
            Duration.ofMillis(Math.min(report.lag().toMillis(), nowMillis)),
            report.backlogFiles(),
            report.backlogBytes(),
            report.conflicts(),
            report.divergent(),
            report.divergentPaths().stream()
                .limit(MirrorReport.MAX_PATHS)
                .map(MirrorRules::printable)
                .toList(),
            MirrorRules.printable(report.error()));
    state.put(
        link.withStatus(
            new Mirror.Status(Optional.of(stored), nowMillis, link.status().service())));
    return Outcome.done();
  }
}
