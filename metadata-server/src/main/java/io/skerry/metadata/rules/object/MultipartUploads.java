package io.skerry.metadata.rules.object;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.model.object.UploadPart;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/// Rules for access to multipart uploads, and for their lifetime.
public final class MultipartUploads {
  /// How long an upload lasts without a new part.
  public static final Duration IDLE_LIMIT = Duration.ofDays(7);

  /// How long the completion of an upload can be repeated.
  public static final Duration RESULT_RETENTION = Duration.ofDays(1);

  /// A command that has changed this many rows starts on no further part.
  public static final int MAX_ROWS = 8_000;

  private MultipartUploads() {}

  /// Returns an upload that the caller may see, unless it was aborted.
  ///
  /// @param needed the role that the caller must have at the key
  public static MultipartUpload find(
      StateReader state, Caller caller, ObjectPath path, long number, NamespaceRole needed)
      throws RejectedException {
    path.requireContentRole(needed);
    var id =
        new MultipartUpload.Id(
            path.target().namespace(), path.bucket().id(), path.target().key(), number);
    return state
        .get(id.key())
        .filter(it -> !it.isAborted() && isVisible(it, caller, path.bucket()))
        .orElseThrow(MultipartUploads::notFound);
  }

  /// Like [#find], in order to add or join parts, which only the user that started it may.
  public static MultipartUpload findOwn(
      StateReader state, Caller caller, ObjectPath path, long number) throws RejectedException {
    MultipartUpload upload = find(state, caller, path, number, NamespaceRole.WRITER);
    if (upload.uid() != caller.uid()) {
      throw new RejectedException(
          ErrorCode.PERMISSION_DENIED, "the upload belongs to another user");
    }
    return upload;
  }

  public static boolean isVisible(MultipartUpload upload, Caller caller, Inode bucket) {
    return upload.uid() == caller.uid() || Permissions.isOwnerOrSuperuser(caller, bucket);
  }

  public static RejectedException notFound() {
    return RejectedException.notFound(
        "The upload does not exist; it may have been aborted or completed, or have expired");
  }

  /// Returns whether an upload is due for deletion.
  ///
  /// @param nowNanos empty while the clock is not trusted
  public static boolean isExpired(MultipartUpload upload, OptionalLong nowNanos) {
    Duration lifetime = upload.isCompleted() ? RESULT_RETENTION : IDLE_LIMIT;
    return upload.isAborted()
        || (nowNanos.isPresent()
            && upload.activeNanos() < nowNanos.getAsLong() - lifetime.toNanos());
  }

  /// Deletes an upload and its parts. If they are too many for one command, it remains as aborted.
  public static void discard(Overlay state, MultipartUpload upload, long nowNanos) {
    Inodes inodes = new Inodes(state, nowNanos);
    upload
        .inode()
        .ifPresent(
            id -> inodes.discard(state.get(Inode.key(upload.id().namespace(), id)).orElseThrow()));
    for (UploadPart part : state.scan(upload.id().parts(0), MAX_ROWS)) {
      if (state.size() >= MAX_ROWS) {
        state.put(upload.changedAt(nowNanos, Optional.of(MultipartUpload.Completion.ABORTED)));
        return;
      }
      discard(state, part, nowNanos);
    }
    state.delete(upload.key());
  }

  public static void discard(Overlay state, UploadPart part, long nowNanos) {
    state.delete(part.key());
    new Inodes(state, nowNanos).discard(state.get(part.inodeKey()).orElseThrow());
  }
}
