package io.skerry.hadoop;

import io.skerry.client.FileSystem;
import java.io.IOException;
import java.net.URI;

/// The connection and helper objects of an initialized {@link SkerryFileSystem}.
record ClusterContext(
    Connection connection,
    ClusterPaths paths,
    FileStatusMapper statuses,
    DirectoryOperations directories,
    Renames renames,
    StreamFactory streams,
    BlockLocations locations,
    TrashRoots trash,
    long blockBytes) {

  /// @param uri the file system's scheme and authority
  static ClusterContext of(SkerryFileSystem owner, URI uri, Settings settings) throws IOException {
    long blockBytes = settings.blockBytes();
    ClusterPaths paths = new ClusterPaths(uri, settings.root());
    Connection connection = new Connection(owner, settings.clientConfig());
    FileSystem files = connection.files();
    return new ClusterContext(
        connection,
        paths,
        new FileStatusMapper(connection, paths, blockBytes),
        new DirectoryOperations(files, paths),
        new Renames(files),
        new StreamFactory(owner, files),
        new BlockLocations(files),
        new TrashRoots(owner, paths, connection.user()),
        blockBytes);
  }

  FileSystem files() {
    return connection.files();
  }

  ExtendedAttributes attributes() {
    return new ExtendedAttributes(files().attributes());
  }

  AclChanges acls() {
    return new AclChanges(files().attributes());
  }

  SnapshotOperations snapshots() {
    return new SnapshotOperations(files().snapshots(), paths);
  }
}
