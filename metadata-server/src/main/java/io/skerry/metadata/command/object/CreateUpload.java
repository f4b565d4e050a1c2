package io.skerry.metadata.command.object;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.model.object.ObjectMetadata;
import io.skerry.metadata.rules.object.ObjectPath;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.Optional;

/// Starts a multipart upload. Outcome: its number, the time.
public record CreateUpload(
    long nowNanos,
    Caller caller,
    ObjectTarget target,
    ObjectMetadata metadata,
    String checksumAlgorithm)
    implements ClientCommand.FileChange {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ObjectPath path = ObjectPath.resolve(state, caller, target);
    path.requireWritable();
    long number = state.next(Counter.Kind.MULTIPART_UPLOAD, target.namespace());
    var id = new MultipartUpload.Id(target.namespace(), path.bucket().id(), target.key(), number);
    state.put(
        new MultipartUpload(
            id, caller.uid(), nowNanos, nowNanos, metadata, checksumAlgorithm, Optional.empty()));
    return Outcome.done(number, nowNanos);
  }
}
