package io.skerry.transport.auth;

import io.grpc.Context;
import io.grpc.Metadata;
import java.util.UUID;

/// A random number with which a client marks its calls, so that its reads do not recall its own
/// write delegations. It is not authenticated: a forged one only makes the forger's reads stale.
public final class ClientId {
  /// The ID of a client that sent none.
  public static final long UNKNOWN = 0;

  /// The sender of the current call; not set unless the call is a file operation.
  public static final Context.Key<Long> CURRENT = Context.key("skerry-client");

  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("skerry-client", Metadata.ASCII_STRING_MARSHALLER);

  private ClientId() {}

  /// Returns headers with a new ID.
  public static Metadata newHeaders() {
    Metadata headers = new Metadata();
    headers.put(HEADER, Long.toString(UUID.randomUUID().getLeastSignificantBits()));
    return headers;
  }

  /// Returns the ID in a call's headers, or [#UNKNOWN] if it is missing or malformed.
  public static long of(Metadata headers) {
    String text = headers.get(HEADER);
    try {
      return text == null ? UNKNOWN : Long.parseLong(text);
    } catch (NumberFormatException e) {
      return UNKNOWN;
    }
  }
}
