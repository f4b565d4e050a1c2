package io.skerry.metadata.command.object;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.object.ObjectMetadata;
import io.skerry.metadata.rules.object.ObjectPath;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.object.ObjectWriter;
import io.skerry.metadata.rules.object.WriteCondition;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.Optional;

/// Atomically creates or replaces an object. Outcome: [WrittenObject].
///
/// @param data empty for a directory marker
/// @param content the ETag and checksum
public record PutObject(
    long nowNanos,
    Caller caller,
    ObjectTarget target,
    Optional<ObjectData> data,
    ObjectAttributes content,
    ObjectMetadata metadata,
    WriteCondition condition)
    implements ClientCommand.FileChange {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ObjectPath path = ObjectPath.resolve(state, caller, target);
    ObjectWriter writer = new ObjectWriter(state, caller, nowNanos);
    if (data.isEmpty()) {
      if (!target.isMarker()) {
        throw RejectedException.invalid("The request has no data");
      }
      condition.check(path.object());
      return writer.putMarker(path, metadata).outcome();
    }
    path.requireWritable();
    condition.check(path.object());
    return writer
        .publish(path, data.get().take(state, nowNanos, caller, path.parent()), content, metadata)
        .outcome();
  }
}
