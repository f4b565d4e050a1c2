package io.skerry.metadata.command.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.rules.object.MultipartUploads;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.OptionalLong;

/// Deletes a multipart upload, or some of its parts, if it is still expired.
///
/// @param trusted whether `nowNanos` may decide that it has expired
public record ExpireUpload(long nowNanos, boolean trusted, RowKey<MultipartUpload> key)
    implements Command {
  @Override
  public Outcome execute(Overlay state) {
    state
        .get(key)
        .filter(row ->
            MultipartUploads.isExpired(
                row, trusted ? OptionalLong.of(nowNanos) : OptionalLong.empty()))
        .ifPresent(row -> MultipartUploads.discard(state, row, nowNanos));
    return Outcome.done();
  }
}
