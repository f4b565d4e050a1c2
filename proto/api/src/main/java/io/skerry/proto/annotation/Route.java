package io.skerry.proto.annotation;

/// The ways in which a method can be [Routed].
public enum Route {
  /// To the primary of the first argument's namespace. That argument is a path, a namespace's name,
  /// a list of those, or the status of a file, share or trash entry.
  NAMESPACE,

  /// To the cluster that has the caller's account.
  CLUSTER,

  /// To the configured cluster, even if it has been replaced.
  HOME,

  /// Nowhere: the method sends no request.
  LOCAL,

  /// The method returns another routed interface.
  PART,

  /// The method returns the routed interface that its argument names.
  EXTENSION,

  /// Each new entry in a list goes to its own namespace.
  EACH_ENTRY,

  /// Each path in a list goes to its own namespace.
  EACH_PATH,

  /// Each change of attributes in a list goes to its own namespace.
  EACH_CHANGE
}
