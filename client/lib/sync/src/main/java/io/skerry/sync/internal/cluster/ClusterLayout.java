package io.skerry.sync.internal.cluster;

import io.skerry.client.DataRun;
import io.skerry.client.FileReader;
import io.skerry.client.error.SkerryException;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Layout;
import java.util.List;

/// Describes files in a cluster as ranges of chunks.
public final class ClusterLayout {
  private ClusterLayout() {}

  /// Returns the layout of an open file. Reads no data.
  public static Layout of(FileReader reader) throws SkerryException {
    return of(reader.runs());
  }

  static Layout of(List<DataRun> runs) {
    return new Layout(runs.stream().map(ClusterLayout::segment).toList());
  }

  private static Layout.Segment segment(DataRun run) {
    Digest object =
        run.chunk()
            .map(id -> new Digest(id.high(), id.low(), run.salt().high(), run.salt().low()))
            .orElse(Layout.ZEROS);
    return new Layout.Segment(object, run.chunkOffset(), run.length());
  }
}
