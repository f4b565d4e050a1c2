package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.transport.JoinCall;
import io.skerry.client.internal.transport.PartnerCall;
import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PartnerSite;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.WorkloadAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/// Authenticates with the OIDC token in a file, such as a projected Kubernetes service account
/// token; pass it to `ClientConfig.ofToken`. The token is also exchanged when the file changes.
/// Thread-safe.
public final class WorkloadLogin extends Login {
  /// With the other fields, a token must fit in a message to the join port.
  private static final int MAX_TOKEN_BYTES = 15 << 10;

  /// Also keeps another kind of file from being sent by mistake.
  private static final Pattern JWT = Pattern.compile("[\\w-]+\\.[\\w-]+\\.[\\w-]*");

  private final String user;
  private final TokenSource tokens;

  private interface TokenSource {
    String read() throws SkerryException;
  }

  private WorkloadLogin(String user, JoinToken credential, TokenSource tokens, Duration timeout)
      throws SkerryException {
    super(
        credential,
        () -> JoinKey.create().pair(),
        (it, key, millis) -> JoinCall.forWorkload(user, it, key, millis),
        timeout);
    this.user = user;
    this.tokens = tokens;
  }

  /// Exchanges the token for its first certificate.
  ///
  /// @param address the value that `skerry workload bind` prints for `SKERRY_WORKLOAD`
  /// @param timeout maximum time to wait for a response
  /// @throws SkerryException INVALID_ARGUMENT if the address is malformed or the file holds no
  ///   token; TOKEN_REFUSED if no binding accepts the token; UNAVAILABLE if no server responds
  public static WorkloadLogin login(String address, Path tokenFile, Duration timeout)
      throws SkerryException {
    return login(parse(address), () -> read(tokenFile), timeout);
  }

  /// Like [#login(String, Path, Duration)], for a token that does not change.
  public static WorkloadLogin login(String address, String token, Duration timeout)
      throws SkerryException {
    return login(parse(address), () -> token, timeout);
  }

  private static WorkloadLogin login(WorkloadAddress it, TokenSource tokens, Duration timeout)
      throws SkerryException {
    var credential = new JoinToken(it.cluster(), it.caFingerprint(), it.servers(), tokens.read());
    return new WorkloadLogin(it.user(), credential, tokens, timeout);
  }

  /// Like [#login(String, Path, Duration)], at a mirror partner of the address's cluster.
  public static WorkloadLogin login(
      String address, Path tokenFile, PartnerSite partner, Duration timeout)
      throws SkerryException {
    JoinToken credential = PartnerCall.address(partner, read(tokenFile));
    return new WorkloadLogin(parse(address).user(), credential, () -> read(tokenFile), timeout);
  }

  @Override
  public WorkloadLogin at(PartnerSite partner, Duration timeout) throws SkerryException {
    JoinToken credential = PartnerCall.address(partner, tokens.read());
    return new WorkloadLogin(user, credential, tokens, timeout);
  }

  /// Returns the address with the servers and the CA that the last exchange reported.
  public String address() {
    JoinToken it = credential();
    return new WorkloadAddress(user, it.servers(), it.cluster(), it.caFingerprint()).text();
  }

  @Override
  JoinToken newestCredential() throws SkerryException {
    return credential().withSecret(tokens.read());
  }

  private static WorkloadAddress parse(String address) throws SkerryException {
    try {
      return WorkloadAddress.parse(address);
    } catch (IllegalArgumentException e) {
      throw new SkerryException(ErrorCode.INVALID_ARGUMENT, "", String.valueOf(e.getMessage()), e);
    }
  }

  private static String read(Path file) throws SkerryException {
    String token;
    try {
      token = SavedText.read(file).strip();
    } catch (IOException e) {
      String reason = Files.exists(file) ? " is not readable" : " does not exist";
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT, "", "the token file " + file + reason, e);
    }

    if (token.length() > MAX_TOKEN_BYTES || !JWT.matcher(token).matches()) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT, "", file + " does not contain a signed JWT of up to 15 KiB");
    }
    return token;
  }
}
