package io.skerry.sync.cluster;

/// What a [ClusterEndpoint] carries, and for whom.
enum Fidelity {
  /// Permission bits and modification times, on behalf of one user.
  USER,
  /// Also owners, ACLs and extended attributes, in a tree without other writers.
  EXACT,
  /// Like EXACT, in a tree that users change concurrently.
  PEER
}
