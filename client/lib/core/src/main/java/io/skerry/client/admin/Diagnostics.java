package io.skerry.client.admin;

import static io.skerry.proto.annotation.Route.CLUSTER;
import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import io.skerry.proto.health.Subject;
import java.util.Optional;

/// Explains the state of one part of a cluster. Thread-safe. Needs a quorum; see [ClusterHealth].
public interface Diagnostics {
  /// Diagnoses a subject. Any user may call this, but a file's replicas are located only for those
  /// who may read it.
  ///
  /// @return empty if there is no such subject; a job or a subject without an ID exists only while
  ///   it has a problem
  /// @throws SkerryException as [#diagnoseFile] if the subject is a file
  @Routed(CLUSTER)
  Optional<Diagnosis> diagnose(Subject subject) throws SkerryException;

  /// Diagnoses a file, directory or symbolic link, which is not followed.
  ///
  /// @param path an absolute path within a namespace
  /// @throws SkerryException NOT_FOUND if it does not exist; INVALID_ARGUMENT if it is `/`
  @Routed(NAMESPACE)
  Diagnosis diagnoseFile(String path) throws SkerryException;
}
