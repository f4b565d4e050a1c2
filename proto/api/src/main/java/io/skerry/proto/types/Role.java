package io.skerry.proto.types;

import java.util.Optional;

/// The role that a certificate grants its holder.
public enum Role implements Labeled {
  /// A metadata server: hosts Raft groups and signs certificates.
  METADATA(1),
  /// A storage node: stores encrypted chunks.
  STORAGE(2),
  /// A worker: a server process built on the client library.
  WORKER(3),
  /// A human user or an application.
  USER(4),
  /// An administrator: superuser of every namespace and allowed to change the cluster.
  ADMIN(5),
  /// A mirror service: superuser for the files of the namespace in its [MirrorAccount].
  MIRROR(6),
  /// An operator: reads administrative state, changes nothing and has no access to files.
  OPERATOR(7),
  /// A gateway: has no access to files, and obtains a user's certificate for a signed request.
  GATEWAY(8);

  private final int number;

  Role(int number) {
    this.number = number;
  }

  /// Returns the stable number used on disk.
  public int number() {
    return number;
  }

  @Override
  public String toString() {
    return label();
  }

  /// Returns whether the holder is a server process.
  public boolean isServer() {
    return this == METADATA || this == STORAGE || this == WORKER;
  }

  /// Returns whether the holder needs a user account.
  public boolean isUser() {
    return this == USER || this == ADMIN || this == OPERATOR;
  }

  /// Returns whether per-user limits on calls and memory apply to the holder.
  public boolean isLimited() {
    return this == USER || this == MIRROR || this == OPERATOR || this == GATEWAY;
  }

  /// Returns the role with this [#label], if any.
  public static Optional<Role> parse(String label) {
    return Labeled.parse(Role.class, label);
  }

  /// Returns the role with this number, if any.
  public static Optional<Role> ofNumber(int number) {
    for (Role role : values()) {
      if (role.number == number) {
        return Optional.of(role);
      }
    }
    return Optional.empty();
  }
}
