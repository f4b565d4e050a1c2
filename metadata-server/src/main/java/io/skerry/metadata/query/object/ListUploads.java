package io.skerry.metadata.query.object;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.rules.object.MultipartUploads;
import io.skerry.metadata.rules.object.ObjectPath;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// Lists one page of the multipart uploads in progress that the caller may see, by key and age.
///
/// @param afterUpload if not 0, the key at the range's start is listed from after this upload
public record ListUploads(Caller caller, FileTarget bucket, KeyRange range, long afterUpload) {
  private static final int PAGE = 64;

  public KeyRange.Page<MultipartUpload> execute(StateReader state) throws RejectedException {
    Inode directory = ObjectPath.bucket(new PathWalk(state, caller), bucket);
    RowRange<MultipartUpload> all = MultipartUpload.of(directory.namespace(), directory.id());
    RowRange<MultipartUpload> remaining =
        afterUpload == 0
            ? all.fromSuffix(KeyRange.bytes(range.start()))
            : all.after(
                new MultipartUpload.Id(
                        directory.namespace(),
                        directory.id(),
                        KeyRange.decode(range.start()),
                        afterUpload)
                    .key());
    List<MultipartUpload> entries = new ArrayList<>();
    List<String> prefixes = new ArrayList<>();
    Iterator<MultipartUpload> rows = Collections.emptyIterator();
    String previous = range.start();
    for (int examined = 0; entries.size() + prefixes.size() < range.limit(); examined++) {
      rows = rows.hasNext() ? rows : state.scan(remaining, PAGE).iterator();
      MultipartUpload row = rows.hasNext() ? rows.next() : null;
      String key = row == null ? "" : KeyRange.encode(row.id().objectKey());
      if (row == null || range.isPast(key)) {
        break;
      }
      // The position of the next page must not reveal a key that is hidden from the caller.
      if (examined > KeyRange.BUDGET && !key.equals(previous) && isVisible(state, row, directory)) {
        return new KeyRange.Page<>(entries, prefixes, key);
      }
      previous = key;
      remaining = all.after(row.key());
      Optional<String> common = range.commonPrefix(key);
      if (row.isAborted() || row.isCompleted() || !isVisible(state, row, directory)) {
        continue;
      }
      if (common.isEmpty()) {
        entries.add(row);
      } else {
        prefixes.add(KeyRange.decode(common.get()));
        remaining = all.fromSuffix(KeyRange.bytes(KeyRange.skip(common.get())));
        rows = Collections.emptyIterator();
      }
    }
    return new KeyRange.Page<>(entries, prefixes, "");
  }

  private boolean isVisible(StateReader state, MultipartUpload row, Inode directory) {
    if (!MultipartUploads.isVisible(row, caller, directory)) {
      return false;
    }
    try {
      ObjectPath.resolve(state, caller, new ObjectTarget(bucket, row.id().objectKey()))
          .requireRole(NamespaceRole.READER);
      return true;
    } catch (RejectedException e) {
      return false; // its key is outside the caller's shares or scope
    }
  }
}
