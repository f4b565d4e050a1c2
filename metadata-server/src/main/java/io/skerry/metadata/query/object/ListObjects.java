package io.skerry.metadata.query.object;

import io.skerry.metadata.rules.object.ObjectStatus;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;

/// Lists one page of a bucket's keys in S3's order, in which a directory sorts as `name/`. With the
/// delimiter `/`, the cost follows the page and not the subtrees. A directory that the caller may
/// not list fails the query, because sync tools delete what a listing omits. The exception is one
/// that is withheld from a share.
///
/// @param versions whether to include earlier versions and delete markers
/// @param afterVersion if not empty, the key at the range's start is listed from after this version
public record ListObjects(
    Caller caller, FileTarget bucket, KeyRange range, boolean versions, String afterVersion) {
  public KeyRange.Page<ObjectStatus> execute(StateReader state) throws RejectedException {
    return new ObjectScan(state, this).run();
  }
}
