package io.skerry.hadoop;

import org.apache.hadoop.io.Text;
import org.apache.hadoop.security.token.delegation.AbstractDelegationTokenIdentifier;

/// The public part of a delegation token: its owner and expiry time. The token's password is a
/// Skerry access token.
public final class SkerryTokenIdentifier extends AbstractDelegationTokenIdentifier {
  /// The Hadoop token kind of Skerry tokens.
  public static final Text KIND = new Text("SKERRY_DELEGATION_TOKEN");

  /// Marker stored in Hadoop's sequence number field, which Skerry does not otherwise use.
  private static final int FORWARDED = 1;

  /// Creates an empty identifier for deserialization.
  public SkerryTokenIdentifier() {}

  SkerryTokenIdentifier(String owner, String renewer) {
    super(new Text(owner), new Text(renewer), new Text());
  }

  /// Marks an existing token that is passed to a job and must outlive that job.
  void markForwarded() {
    setSequenceNumber(FORWARDED);
  }

  boolean isForwarded() {
    return getSequenceNumber() == FORWARDED;
  }

  @Override
  public Text getKind() {
    return KIND;
  }
}
