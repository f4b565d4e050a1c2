package io.skerry.transport.net;

import io.grpc.Metadata;
import io.skerry.proto.types.Release;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What each end of a call says about its software (ADR 0065). Not authenticated. Immutable.
///
/// @param release the version that users know; appears only in messages
/// @param protocol the newest protocol that this end speaks
/// @param oldestProtocol the oldest protocol that this end accepts
public record ProtocolVersion(String release, int protocol, int oldestProtocol) {
  /// Raise `protocol` when a release adds something that a later one may require of its peers.
  /// Raise `oldestProtocol` only as `docs/reference/compatibility.md` allows.
  public static final ProtocolVersion CURRENT = new ProtocolVersion(Release.version(), 1, 1);

  /// The header of requests and responses that carries [#text].
  public static final Metadata.Key<String> HEADER =
      Metadata.Key.of("skerry-version", Metadata.ASCII_STRING_MARSHALLER);

  private static final String CURRENT_TEXT = CURRENT.text();
  private static final ProtocolVersion UNKNOWN = new ProtocolVersion("an unknown version", 0, 0);

  /// Later releases may append fields.
  private static final Pattern TEXT =
      Pattern.compile("([\\w.+-]{1,40}) ([0-9]{1,9}) ([0-9]{1,9})( .*)?");

  /// Returns the sender's version. Without a valid header, it is older than every release.
  static ProtocolVersion of(Metadata headers) {
    String text = String.valueOf(headers.get(HEADER));
    if (text.equals(CURRENT_TEXT)) {
      return CURRENT;
    }
    Matcher parts = TEXT.matcher(text);
    return parts.matches()
        ? new ProtocolVersion(
            parts.group(1), Integer.parseInt(parts.group(2)), Integer.parseInt(parts.group(3)))
        : UNKNOWN;
  }

  /// Adds the header of this process.
  static Metadata announce(Metadata headers) {
    headers.discardAll(HEADER);
    headers.put(HEADER, CURRENT_TEXT);
    return headers;
  }

  public String text() {
    return release + ' ' + protocol + ' ' + oldestProtocol;
  }

  /// Returns why this caller cannot use a server, worded for the caller's user; empty if it can.
  Optional<String> mismatch(ProtocolVersion server) {
    boolean callerTooOld = protocol < server.oldestProtocol;
    if (!callerTooOld && server.protocol >= oldestProtocol) {
      return Optional.empty();
    }
    return Optional.of(
        "incompatible versions of Skerry: this program runs %s and the server runs %s; %s"
            .formatted(
                release,
                server.release,
                callerTooOld
                    ? "upgrade this program"
                    : "upgrade the cluster, or use its version here"));
  }
}
