package io.skerry.metadata.command.object;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.file.ObjectAttributes.PartRun;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.model.object.MultipartUpload.Completion;
import io.skerry.metadata.model.object.UploadPart;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.object.MultipartUploads;
import io.skerry.metadata.rules.object.ObjectPath;
import io.skerry.metadata.rules.object.ObjectStatus;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.object.ObjectWriter;
import io.skerry.metadata.rules.object.PendingRestrictions;
import io.skerry.metadata.rules.object.WriteCondition;
import io.skerry.metadata.rules.object.WrittenObject;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/// Joins the parts of a multipart upload by moving their extents, and publishes the result. The
/// client repeats the command until it finishes; the object appears in the last step. Outcome:
/// [WrittenObject], or nothing if parts remain.
///
/// @param parts the ETags of the parts to join, by number; the others are deleted
/// @param content the object's ETag, which identifies this list of parts, and its checksum
public record CompleteUpload(
    long nowNanos,
    Caller caller,
    ObjectTarget target,
    long upload,
    SortedMap<Integer, String> parts,
    ObjectAttributes content,
    WriteCondition condition)
    implements ClientCommand.FileChange {
  /// With more changes of size from one part to the next, the sizes are not recorded.
  private static final int MAX_RUNS = 256;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (parts.isEmpty() || content.etag().isEmpty()) {
      throw RejectedException.invalid("A completion needs an ETag and at least one part");
    }
    ObjectPath path =
        ObjectPath.find(state, caller, target).orElseThrow(MultipartUploads::notFound);
    MultipartUpload row = MultipartUploads.findOwn(state, caller, path, upload);
    if (row.completion().filter(it -> !it.etag().equals(content.etag())).isPresent()) {
      throw MultipartUploads.notFound();
    }
    if (row.isCompleted()) {
      return WrittenObject.of(row.completion().orElseThrow().result()).outcome();
    }
    path.requireWritable();
    Completion progress = row.completion().isPresent() ? row.completion().get() : begin(state);
    checkCondition(path);
    // Each part changes a row, so the budget ends before a full page does.
    for (UploadPart part : state.scan(row.id().parts(0), MultipartUploads.MAX_ROWS)) {
      progress = consume(state, part, progress);
      if (state.size() >= MultipartUploads.MAX_ROWS) {
        state.put(row.changedAt(nowNanos, Optional.of(progress)));
        return Outcome.done();
      }
    }
    if (progress.inode() == 0) {
      throw RejectedException.invalid("The list of parts has changed since the completion began");
    }
    ObjectAttributes attributes =
        ObjectAttributes.ofContent(content.etag(), progress.checksum(), progress.parts());
    WrittenObject written =
        new ObjectWriter(state, caller, nowNanos)
            .publish(path, joined(state, progress), attributes, row.metadata());
    state.put(
        row.changedAt(
            nowNanos,
            Optional.of(
                new Completion(
                    content.etag(), progress.checksum(), 0, 0, List.of(), written.ids()))));
    return written.outcome();
  }

  /// NOT_FOUND would tell the client that the upload is gone.
  private void checkCondition(ObjectPath path) throws RejectedException {
    if (path.object().isEmpty() && !condition.ifMatch().isEmpty()) {
      throw new RejectedException(ErrorCode.VERSION_CONFLICT, "The object does not exist");
    }
    condition.check(path.object());
  }

  /// Validates the list of parts.
  private Completion begin(Overlay state) throws RejectedException {
    // Most checksums differ, so each takes a run.
    boolean withChecksums = !content.checksum().isEmpty() && parts.size() <= MAX_RUNS;
    List<PartRun> runs = new ArrayList<>();
    for (Map.Entry<Integer, String> part : parts.entrySet()) {
      Inode file =
          state
              .get(UploadPart.key(target.namespace(), upload, part.getKey()))
              .flatMap(it -> state.get(it.inodeKey()))
              .filter(it -> ObjectStatus.etag(it).equals(part.getValue()))
              .orElseThrow(() ->
                  RejectedException.invalid(
                      "Part " + part.getKey() + " is missing or has another ETag"));
      String checksum = withChecksums ? file.object().checksum() : "";
      boolean same =
          !runs.isEmpty()
              && runs.getLast().size() == file.size()
              && runs.getLast().checksum().equals(checksum);
      runs.add(new PartRun(file.size(), same ? runs.removeLast().count() + 1 : 1, checksum));
    }
    return new Completion(
        content.etag(),
        content.checksum(),
        0,
        0,
        runs.size() > MAX_RUNS ? List.of() : runs,
        List.of());
  }

  private Inode joined(Overlay state, Completion progress) {
    return state.get(Inode.key(target.namespace(), new InodeId(progress.inode()))).orElseThrow();
  }

  /// Appends a part to the joined file, or deletes it if it is not listed. The first part becomes
  /// that file. A part that exceeds the command's budget is appended in several steps.
  private Completion consume(Overlay state, UploadPart part, Completion progress)
      throws RejectedException {
    if (!parts.containsKey(part.number())) {
      MultipartUploads.discard(state, part, nowNanos);
      return progress;
    }
    Inode file = state.get(part.inodeKey()).orElseThrow();
    if (FileKeys.isDestroyed(state, file.namespace(), file.fileKey())) {
      throw new RejectedException(ErrorCode.KEY_DESTROYED);
    }
    if (file.size() > CommitFile.MAX_FILE_BYTES - progress.offset()) {
      throw new RejectedException(ErrorCode.FILE_TOO_LARGE);
    }
    long end = progress.offset() + file.size();
    if (progress.inode() != 0) {
      Inode joined = new PendingRestrictions(state, caller).join(joined(state, progress), file);
      FileContent content = new FileContent(state, joined, nowNanos);
      List<Extent> extents =
          state.scan(Extent.of(file.namespace(), file.id()), MultipartUploads.MAX_ROWS / 2);
      for (Extent extent : extents) {
        long start = progress.offset() + extent.offset();
        // The owner can write to the joined file by its ID between two steps.
        content.removeRange(start, start + extent.length());
        state.delete(extent.key());
        state.put(extent.movedTo(joined, start));
      }
      state.put(
          joined.withContent(
              state.versionFloor(joined), Math.max(end, joined.size()), nowNanos, nowNanos));
      if (extents.size() == MultipartUploads.MAX_ROWS / 2) {
        state.put(file.withContent(state.versionFloor(file), file.size(), nowNanos, nowNanos));
        return progress;
      }
      new Inodes(state, nowNanos).discard(file);
    }
    state.delete(part.key());
    return new Completion(
        progress.etag(),
        progress.checksum(),
        progress.inode() == 0 ? file.id().value() : progress.inode(),
        end,
        progress.parts(),
        List.of());
  }
}
