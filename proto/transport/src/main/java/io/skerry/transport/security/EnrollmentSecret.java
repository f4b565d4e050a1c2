package io.skerry.transport.security;

import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.Macs;
import io.skerry.proto.types.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;

/// A reusable secret with which new members of one role and the metadata servers authenticate each
/// other (ADR 0043). Only HMACs under it are transmitted. Immutable.
public final class EnrollmentSecret {
  /// An observer of an HMAC can guess offline.
  private static final int MIN_LENGTH = 32;

  private final Role role;
  private final byte[] key;

  private EnrollmentSecret(Role role, byte[] key) {
    this.role = role;
    this.key = key;
  }

  /// Returns whether members of a role can enroll.
  public static boolean supports(Role role) {
    return role.isServer() || role == Role.ADMIN || role == Role.GATEWAY;
  }

  /// Reads the file in `directory` that is named after the role, ignoring surrounding whitespace.
  ///
  /// @throws IOException if the file is unreadable or has fewer than 32 characters
  public static EnrollmentSecret read(Path directory, Role role) throws IOException {
    Path file = directory.resolve(role.label());
    String text = SavedText.read(file).strip();
    if (text.length() < MIN_LENGTH) {
      throw new IOException(
          file + ": an enrollment secret needs at least " + MIN_LENGTH + " random characters");
    }
    return new EnrollmentSecret(role, text.getBytes(StandardCharsets.UTF_8));
  }

  /// Returns the role that this secret enrolls.
  public Role role() {
    return role;
  }

  /// Authenticates a request for a name and a DER-encoded public key.
  public byte[] requestMac(String name, byte[] publicKey) {
    return mac("request", publicKey, name);
  }

  /// Authenticates the join token that answers a request.
  public byte[] replyMac(byte[] requestMac, String token) {
    return mac("reply", requestMac, token);
  }

  /// Derives the secret of the join token, so that retries of a request share one token.
  public byte[] tokenSecret(byte[] requestMac) {
    return mac("token", requestMac, "");
  }

  /// Authenticates the statement that the server at `address` belongs to no cluster.
  public byte[] emptyMac(String address, String challenge) {
    return mac("empty", challenge.getBytes(StandardCharsets.UTF_8), address);
  }

  private byte[] mac(String purpose, byte[] data, String text) {
    String input =
        String.join(
            "\n", "skerry-enroll-v1", purpose, role.label(), HexFormat.of().formatHex(data), text);
    return Macs.sign(key, input.getBytes(StandardCharsets.UTF_8));
  }
}
