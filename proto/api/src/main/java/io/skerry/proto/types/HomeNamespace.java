package io.skerry.proto.types;

/// The names of home directories, on which clients and metadata servers agree.
public final class HomeNamespace {
  /// The namespace in whose root each user may create a private directory with the user's name.
  public static final String NAME = "home";

  private HomeNamespace() {}
}
