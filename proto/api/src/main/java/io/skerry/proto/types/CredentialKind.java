package io.skerry.proto.types;

/// The ways in which a holder proves that it may act as a user (ADR 0049).
public enum CredentialKind implements Labeled {
  /// An access token: an expiring secret that a program exchanges for short-lived certificates.
  TOKEN(1, "access token"),
  /// The renewable certificate of a machine that joined as a user or as a gateway.
  DEVICE(2, "device"),
  /// A secret that signs S3 requests, which a gateway exchanges for short-lived certificates.
  S3_KEY(3, "S3 key"),
  /// A secret in a signed-in browser, which a shared console exchanges for short-lived
  /// certificates.
  SESSION(4, "browser session"),
  /// A secret in a URL, with which anybody reads a file or directory through a shared console.
  LINK(5, "share link"),
  /// Trust in the OIDC tokens of a pod or CI job, which are exchanged for short-lived certificates.
  WORKLOAD(6, "workload binding");

  private final int number;
  private final String noun;

  CredentialKind(int number, String noun) {
    this.number = number;
    this.noun = noun;
  }

  /// Returns the stable number used on disk.
  public int number() {
    return number;
  }

  /// Returns the name used in messages, such as "access token".
  public String noun() {
    return noun;
  }

  @Override
  public String toString() {
    return label();
  }

  /// @throws IllegalArgumentException if no kind has this number
  public static CredentialKind ofNumber(int number) {
    for (CredentialKind kind : values()) {
      if (kind.number == number) {
        return kind;
      }
    }
    throw new IllegalArgumentException("unknown credential kind " + number);
  }
}
