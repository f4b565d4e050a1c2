package io.skerry.proto.types;

/// Whether the credentials of an account from the identity provider work (ADR 0052).
public enum AccountState implements Labeled {
  ACTIVE,
  /// The provider has not confirmed the account within its lease. Signing in resumes it.
  EXPIRED,
  /// The person has left the admission group.
  NOT_ADMITTED,
  /// An administrator revoked the user, who cannot sign in until the account is linked again.
  BLOCKED,
  /// The account's provider is no longer configured.
  NO_PROVIDER;

  @Override
  public String toString() {
    return label();
  }
}
