package io.skerry.transport.auth;

import io.grpc.Context;
import io.grpc.Metadata;
import io.skerry.proto.types.LocalHost;
import io.skerry.proto.types.Sha256;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.PresentedCredential;
import java.security.cert.X509Certificate;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// How a client describes itself in its calls. Nothing in it is authenticated. Immutable.
///
/// @param number a random number, which keeps the client's reads from recalling its own write
///   delegations; a forged one only makes the forger's reads stale
/// @param kind the program, such as `mount`
/// @param pid the ID of its process
public record ClientId(long number, String kind, String host, long pid) {
  /// The number of a client that sent none.
  public static final long UNKNOWN = 0;

  /// The number of the current call's sender; not set unless the call is a file operation.
  public static final Context.Key<Long> CURRENT = Context.key("skerry-client");

  static final Metadata.Key<String> HEADER =
      Metadata.Key.of("skerry-client", Metadata.ASCII_STRING_MARSHALLER);

  static final int MAX_TEXT_CHARS = 128;

  private static final int MAX_WORD_CHARS = 40;
  private static final int DISPLAYED_DIGITS = 12;
  private static final Pattern TEXT =
      Pattern.compile("([0-9a-f]{1,16}) ([\\w.-]{1,40}) ([\\w.-]{1,40}) ([0-9]{1,18})");

  /// Returns headers that describe a new client of this process. Unless the certificate implies the
  /// kind, it is the system property `skerry.client.kind`.
  public static Metadata newHeaders(X509Certificate certificate) {
    String program = System.getProperty("skerry.client.kind", "library");
    String kind =
        PeerIdentity.credential(certificate)
            .map(PresentedCredential::kind)
            .map(it ->
                switch (it) {
                  case S3_KEY -> "s3";
                  case SESSION, LINK -> "console";
                  default -> program;
                })
            .orElse(program);
    long number = UUID.randomUUID().getLeastSignificantBits();
    var id = new ClientId(number, word(kind), ThisHost.NAME, ProcessHandle.current().pid());
    Metadata headers = new Metadata();
    headers.put(HEADER, id.text());
    return headers;
  }

  /// Finding the name can start a process, so it happens once, and only in clients.
  private static final class ThisHost {
    static final String NAME = word(LocalHost.name());
  }

  private static String word(String text) {
    String word = text.isEmpty() ? "-" : text.replaceAll("[^\\w.-]", "_");
    return word.substring(0, Math.min(word.length(), MAX_WORD_CHARS));
  }

  /// Parses a result of [#text]. Malformed text yields the number [#UNKNOWN].
  public static ClientId parse(String text) {
    Matcher parts = TEXT.matcher(text);
    return parts.matches()
        ? new ClientId(
            Long.parseUnsignedLong(parts.group(1), 16),
            parts.group(2),
            parts.group(3),
            Long.parseLong(parts.group(4)))
        : new ClientId(UNKNOWN, "-", "-", 0);
  }

  public String text() {
    return Long.toHexString(number) + ' ' + kind + ' ' + host + ' ' + pid;
  }

  /// Returns the ID that administrators see. It does not reveal the number, and another user cannot
  /// obtain the same one by sending that number.
  public String displayed(String user) {
    return Sha256.hex(user + ' ' + number).substring(0, DISPLAYED_DIGITS);
  }
}
