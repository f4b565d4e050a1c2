package io.skerry.sync.namespace;

import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.VersionStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// One side's copy of the last snapshot that both sides of a link had. Thread-safe.
///
/// @param taken when this side took it, by its own clock
record MergeAncestor(TreeView tree, TreeView live, Instant taken) {
  /// Returns empty if the side has no such snapshot.
  static Optional<MergeAncestor> find(MirrorSide side, String snapshot) throws SkerryException {
    return side.client().files().snapshots().list(side.namespace()).stream()
        .filter(it -> it.name().equals(snapshot))
        .map(SnapshotStatus::created)
        .findFirst()
        .map(
            time -> new MergeAncestor(TreeView.live(side).at(snapshot), TreeView.live(side), time));
  }

  /// Returns whether a path of this side has had the content of another side's file since the
  /// snapshot, as far as its versions show. That happens when a synchronized folder uploads the
  /// same edit to both.
  boolean hasSeen(String path, TreeView other, FileStatus file) throws IOException {
    if (!file.isRegular() || live.find(path).filter(it -> !it.isRegular()).isPresent()) {
      return false;
    }
    for (VersionStatus version : versions(live.confined(path))) {
      if (version.size() == file.size() && version.time().isAfter(taken)) {
        try (FileReader one = live.files().versions().open(live.confined(path), version.id());
            FileReader two = other.open(file)) {
          if (new ContentComparison(one, two).sameValidBytes()) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private List<VersionStatus> versions(String path) throws SkerryException {
    try {
      return tree.files().versions().list(path);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND
          && e.errorCode() != ErrorCode.NOT_A_DIRECTORY
          && e.errorCode() != ErrorCode.IS_A_DIRECTORY) {
        throw e;
      }
      return List.of();
    }
  }
}
