package io.skerry.metadata.command.object;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.model.object.UploadPart;
import io.skerry.metadata.rules.object.MultipartUploads;
import io.skerry.metadata.rules.object.ObjectPath;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.object.WrittenObject;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.Optional;

/// Adds a part to a multipart upload, replacing any other with its number. Outcome:
/// [WrittenObject].
///
/// @param content the ETag and checksum
public record PutPart(
    long nowNanos,
    Caller caller,
    ObjectTarget target,
    long upload,
    int number,
    ObjectData data,
    ObjectAttributes content)
    implements ClientCommand.FileChange {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (number < 1 || number > UploadPart.MAX_NUMBER) {
      throw RejectedException.invalid(
          "A part number must be between 1 and " + UploadPart.MAX_NUMBER);
    }
    ObjectPath path =
        ObjectPath.find(state, caller, target).orElseThrow(MultipartUploads::notFound);
    MultipartUpload row = MultipartUploads.findOwn(state, caller, path, upload);
    if (row.completion().isPresent()) {
      throw MultipartUploads.notFound();
    }
    path.requireWritable();
    state
        .get(UploadPart.key(target.namespace(), upload, number))
        .ifPresent(old -> MultipartUploads.discard(state, old, nowNanos));
    Inode taken = data.take(state, nowNanos, caller, path.stagingDirectory());
    Inode file =
        taken
            .withContent(state.versionFloor(taken), taken.size(), nowNanos, nowNanos)
            .withObject(content);
    state.put(file);
    state.put(new UploadPart(target.namespace(), upload, number, file.id()));
    state.put(row.changedAt(nowNanos, Optional.empty()));
    return WrittenObject.of(file).outcome();
  }
}
