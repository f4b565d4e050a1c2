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

  /// Returns a section for `~/.aws/config`, which contains the secret.
  public String awsProfile(String name) {
    return String.join(
        "\n",
        name.equals("default") ? "[default]" : "[profile " + name + "]",
        "aws_access_key_id = " + accessKeyId(),
        "aws_secret_access_key = " + secretAccessKey,
        "region = us-east-1",
        // Without an endpoint, clients would send their requests to Amazon.
        "endpoint_url = " + endpoint.orElse("https://gateway.invalid"));
  }

  @Override
  public String toString() {
    return "NewS3Key[" + status + ']';
  }
}
