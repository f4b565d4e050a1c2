package io.skerry.metadata.query.object;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.model.object.UploadPart;
import io.skerry.metadata.rules.object.MultipartUploads;
import io.skerry.metadata.rules.object.ObjectPath;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Lists the parts of a multipart upload in ascending order.
///
/// @param after the part number after which to start
public record ListParts(Caller caller, ObjectTarget target, long upload, int after, int limit) {
  /// @param parts the files of the parts by number; none once completion has begun
  public record Page(MultipartUpload upload, SortedMap<Integer, Inode> parts, boolean more) {}

  public Page execute(StateReader state) throws RejectedException {
    ObjectPath path =
        ObjectPath.find(state, caller, target).orElseThrow(MultipartUploads::notFound);
    MultipartUpload row = MultipartUploads.find(state, caller, path, upload, NamespaceRole.READER);
    int size = Math.clamp(limit, 0, UploadPart.MAX_NUMBER);
    List<UploadPart> rows =
        row.completion().isPresent()
            ? List.of()
            : state.scan(row.id().parts(Math.clamp(after, 0, UploadPart.MAX_NUMBER)), size + 1);
    SortedMap<Integer, Inode> parts = new TreeMap<>();
    rows.stream()
        .limit(size)
        .forEach(it -> parts.put(it.number(), state.get(it.inodeKey()).orElseThrow()));
    return new Page(row, parts, rows.size() > size);
  }
}
