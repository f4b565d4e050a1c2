package io.skerry.proto.health;

import io.skerry.proto.types.Job;
import io.skerry.proto.types.Labeled;
import io.skerry.proto.types.Role;
import java.nio.file.Path;

/// The part of a cluster that a problem, notice or diagnosis is about. Immutable.
///
/// @param id a name, a decimal number or a path, depending on the kind; empty for the kinds that
///   exist once per cluster
public record Subject(Kind kind, String id) {
  /// The cluster as a whole.
  public static final Subject CLUSTER = of(Kind.CLUSTER);

  /// What a subject is.
  public enum Kind implements Labeled {
    /// Identified by its name, as are storage nodes, workers, namespaces, users, jobs and stores.
    METADATA_SERVER,
    STORAGE_NODE,
    WORKER,
    NAMESPACE,
    USER,
    JOB,
    STORE,
    /// Identified by its number, as are placement groups.
    METADATA_GROUP,
    PLACEMENT_GROUP,
    /// A file, directory or symbolic link, identified by its absolute path.
    FILE,
    /// A file or directory on a server's own host, identified by its path.
    LOCAL_PATH,
    /// A network address, identified as `host:port`.
    ADDRESS,
    /// Has no ID, and neither have the following kinds.
    CLUSTER,
    METADATA_SERVERS,
    PLACEMENT_GROUPS,
    REPLICAS,
    FILES,
    BACKUPS,
    SCHEDULED_BACKUPS,
    RESTORE,
    CERTIFICATE_AUTHORITY;

    /// Returns the kind as it is written in a sentence, such as `storage node`.
    public String noun() {
      return label().replace('-', ' ');
    }

    @Override
    public String toString() {
      return label();
    }
  }

  /// Returns the subject of a kind that has no ID.
  public static Subject of(Kind kind) {
    return new Subject(kind, "");
  }

  /// Returns a metadata server, storage node or worker.
  ///
  /// @throws IllegalArgumentException if the role is not that of a server
  public static Subject server(Role role, String name) {
    return switch (role) {
      case METADATA -> new Subject(Kind.METADATA_SERVER, name);
      case STORAGE -> new Subject(Kind.STORAGE_NODE, name);
      case WORKER -> new Subject(Kind.WORKER, name);
      case USER, ADMIN, MIRROR, OPERATOR, GATEWAY ->
          throw new IllegalArgumentException(role + " is not the role of a server");
    };
  }

  /// Returns a storage node.
  public static Subject storageNode(String name) {
    return new Subject(Kind.STORAGE_NODE, name);
  }

  /// Returns a metadata server.
  public static Subject metadataServer(String name) {
    return new Subject(Kind.METADATA_SERVER, name);
  }

  /// Returns a namespace, given its name without a leading slash.
  public static Subject namespace(String name) {
    return new Subject(Kind.NAMESPACE, name);
  }

  /// Returns a file or directory on a server's own host.
  public static Subject localPath(Path path) {
    return new Subject(Kind.LOCAL_PATH, path.toString());
  }

  /// Returns an external store.
  public static Subject store(String name) {
    return new Subject(Kind.STORE, name);
  }

  /// Returns a background job.
  public static Subject job(Job job) {
    return new Subject(Kind.JOB, job.label());
  }

  /// Returns a metadata group.
  public static Subject metadataGroup(int group) {
    return new Subject(Kind.METADATA_GROUP, Integer.toString(group));
  }

  /// Returns a placement group.
  public static Subject placementGroup(int group) {
    return new Subject(Kind.PLACEMENT_GROUP, Integer.toString(group));
  }

  /// Returns the subject as `skerry health` prints it and `skerry explain` accepts it, such as
  /// `storage node s1` or `pg/7`.
  @Override
  public String toString() {
    return switch (kind) {
      case PLACEMENT_GROUP -> "pg/" + id;
      case JOB, FILE, LOCAL_PATH, ADDRESS -> id;
      default -> id.isEmpty() ? kind.noun() : kind.noun() + ' ' + id;
    };
  }
}
