package io.skerry.metadata.command.object;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.rules.object.MultipartUploads;
import io.skerry.metadata.rules.object.ObjectPath;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.NamespaceRole;

/// Deletes a multipart upload that has not been completed.
public record AbortUpload(long nowNanos, Caller caller, ObjectTarget target, long upload)
    implements ClientCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.FREES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ObjectPath path =
        ObjectPath.find(state, caller, target).orElseThrow(MultipartUploads::notFound);
    MultipartUpload row = MultipartUploads.find(state, caller, path, upload, NamespaceRole.WRITER);
    if (row.isCompleted()) {
      throw MultipartUploads.notFound();
    }
    MultipartUploads.discard(state, row, nowNanos);
    return Outcome.done();
  }
}
