package io.skerry.client.admin;

import io.skerry.proto.types.Secret;
import java.util.Optional;

/// A newly created S3 key.
///
/// @param secretAccessKey the secret; it cannot be retrieved again
/// @param endpoint the URL that a gateway registered most recently; empty if none has
public record NewS3Key(String secretAccessKey, Optional<String> endpoint, CredentialStatus status)
    implements Secret {
  public String accessKeyId() {
    return status.id();
  }

  @Override
  public String toString() {
    return "NewS3Key[" + status + ']';
  }
}
