package io.skerry.metadata.model.account;

import io.skerry.proto.types.TokenScope;

/// What the creator of a credential or a join token chose.
///
/// @param note a description for listings
/// @param scope the subset of the user's permissions that the credential grants
/// @param createdBy ID of the device or browser session from which it was created, or of the
///   nearest ancestor that remains; empty if there is none
public record CredentialTerms(
    String note, TokenScope scope, String createdBy, CredentialOrigin origin) {
  /// No description, restriction or creator.
  public static final CredentialTerms NONE = new CredentialTerms("", TokenScope.FULL, "");

  /// Creates the terms of a local credential.
  public CredentialTerms(String note, TokenScope scope, String createdBy) {
    this(note, scope, createdBy, CredentialOrigin.LOCAL);
  }

  public CredentialTerms withCreator(String id) {
    return new CredentialTerms(note, scope, id, origin);
  }

  /// Returns these terms, with a description if they have none.
  public CredentialTerms withDefaultNote(String text) {
    return note.isEmpty() ? new CredentialTerms(text, scope, createdBy, origin) : this;
  }
}
