package io.skerry.cli.mount;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.fuse.ops.ReadPolicy;
import io.skerry.transfer.cluster.MountedRepositories;
import io.skerry.transfer.repository.Download;
import io.skerry.transfer.repository.RepositoryPath;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/// Makes a mount withhold what [MountedRepositories] refuses.
record RepositoryReadPolicy(Path mountPoint) implements ReadPolicy {
  /// The mount option that disables this policy.
  static final String TRUST_OPTION = "trust_repositories";

  private static final String REASON =
      "another user wrote or moved it, and it could make Git or Mercurial run commands as you;"
          + " check it with skerry cat and save it as a new file, or mount with -o "
          + TRUST_OPTION;

  @Override
  public Set<String> markers() {
    return RepositoryPath.MARKER_NAMES;
  }

  @Override
  public Reader readerFor(FileSystem files, String root) {
    var repositories = new MountedRepositories(files, root, mountPoint.toString());
    return new Reader() {
      @Override
      public boolean covers(Entry entry) throws IOException {
        return repositories.covers(
            position(entry), entry.isLink() ? Download.Kind.LINK : Download.Kind.FILE);
      }

      @Override
      public Optional<String> refusal(Entry entry, FileStatus status, boolean changed)
          throws IOException {
        return repositories.admits(
                position(entry), status, entry.address(), changed, entry::callerUid)
            ? Optional.empty()
            : Optional.of(REASON);
      }
    };
  }

  private static RepositoryPath position(Entry entry) {
    return new RepositoryPath(entry.path(), entry::markersAbove);
  }
}
