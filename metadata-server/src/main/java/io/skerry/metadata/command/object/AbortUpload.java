package io.skerry.metadata.command.object;

import io.skerry.metadata.command.ClientCommand;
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
    implements ClientCommand.FreeingFileChange {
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
