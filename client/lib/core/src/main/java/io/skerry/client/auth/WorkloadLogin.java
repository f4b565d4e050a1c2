package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.client.internal.transport.JoinCall;
import io.skerry.proto.rpc.JoinReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PartnerSite;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import io.skerry.transport.security.WorkloadAddress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/// Authenticates with the OIDC token in a file, such as a projected Kubernetes service account
/// token; pass it to `ClientConfig.ofToken`. The token is exchanged for a certificate that lasts an
/// hour, and again at half that time or when the file changes. Thread-safe.
public final class WorkloadLogin implements Login {
  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(15);

  /// With the other fields, a token must fit in a message to the join port.
  private static final int MAX_TOKEN_BYTES = 15 << 10;

  /// Also keeps another kind of file from being sent by mistake.
  private static final Pattern JWT = Pattern.compile("[\\w-]+\\.[\\w-]+\\.[\\w-]*");

  private final Path tokenFile;
  private Certificate certificate;
  private String lastToken;
  private long renewAtNanos;
  private String lastWarning = "";

  /// @param address for the next exchange; follows replaced servers and a CA rotation
  private record Certificate(WorkloadAddress address, MutualTls tls, JoinReply reply) {
    long halfLifeNanos() {
      return Duration.ofMillis(reply.getExpiresAtMillis() - reply.getServerTimeMillis()).toNanos()
          / 2;
    }
  }

  private WorkloadLogin(Path tokenFile, String token, Certificate first) {
    this.tokenFile = tokenFile;
    this.lastToken = token;
    this.certificate = first;
    this.renewAtNanos = SuspendAwareClock.nanos() + first.halfLifeNanos();
  }

  /// Exchanges the token for its first certificate.
  ///
  /// @param address the value that `skerry workload bind` prints for `SKERRY_WORKLOAD`
  /// @param timeout maximum time to wait for a response
  /// @throws SkerryException INVALID_ARGUMENT if the address is malformed or the file holds no
  ///   token; TOKEN_REFUSED if no binding accepts the token; UNAVAILABLE if no server responds
  public static WorkloadLogin login(String address, Path tokenFile, Duration timeout)
      throws SkerryException {
    return login(parse(address), tokenFile, timeout);
  }

  /// Like [#login(String, Path, Duration)], at a mirror partner of the address's cluster.
  public static WorkloadLogin login(
      String address, Path tokenFile, PartnerSite partner, Duration timeout)
      throws SkerryException {
    return login(address(parse(address).user(), partner), tokenFile, timeout);
  }

  @Override
  public WorkloadLogin at(PartnerSite partner, Duration timeout) throws SkerryException {
    return login(address(user(), partner), tokenFile, timeout);
  }

  private synchronized String user() {
    return certificate.address().user();
  }

  private static WorkloadAddress address(String user, PartnerSite partner) throws SkerryException {
    JoinToken site = PartnerAddress.of(partner, "");
    return new WorkloadAddress(user, site.servers(), site.cluster(), site.caFingerprint());
  }

  private static WorkloadAddress parse(String address) throws SkerryException {
    try {
      return WorkloadAddress.parse(address);
    } catch (IllegalArgumentException e) {
      throw new SkerryException(ErrorCode.INVALID_ARGUMENT, "", String.valueOf(e.getMessage()), e);
    }
  }

  private static WorkloadLogin login(WorkloadAddress address, Path tokenFile, Duration timeout)
      throws SkerryException {
    String token = read(tokenFile);
    return new WorkloadLogin(tokenFile, token, exchange(address, token, timeout));
  }

  private static String read(Path file) throws SkerryException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_TOKEN_BYTES + 1);
    } catch (IOException e) {
      String reason = Files.exists(file) ? " is not readable" : " does not exist";
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT, "", "the token file " + file + reason, e);
    }
    String token = new String(bytes, StandardCharsets.US_ASCII).strip();
    if (bytes.length > MAX_TOKEN_BYTES || !JWT.matcher(token).matches()) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT, "", file + " does not contain a signed JWT of up to 15 KiB");
    }
    return token;
  }

  private static Certificate exchange(WorkloadAddress address, String token, Duration timeout)
      throws SkerryException {
    JoinKey key = JoinKey.create();
    try {
      JoinReply reply = new JoinCall(address, token, key.pair(), timeout.toMillis()).execute();
      TrustBundle trust = TrustBundle.parse(reply.getCaCertificate());
      return new Certificate(
          new WorkloadAddress(
              address.user(),
              reply.getJoinServersCount() == 0 ? address.servers() : reply.getJoinServersList(),
              address.cluster(),
              JoinToken.fingerprint(trust.newest())),
          new MutualTls(
              key.pair().getPrivate(), Pem.certificates(reply.getCertificateChain()), trust),
          reply);
    } catch (GeneralSecurityException e) {
      throw new SkerryException(
          ErrorCode.INTERNAL, "", "cannot obtain a certificate: " + e.getMessage(), e);
    }
  }

  @Override
  public synchronized String cluster() {
    return certificate.address().cluster();
  }

  @Override
  public synchronized List<String> servers() {
    return certificate.reply().getMetadataServersList();
  }

  /// Returns the expiry of the binding, which is normally in the distant future.
  @Override
  public synchronized Instant expiresAt() {
    return Instant.ofEpochMilli(certificate.reply().getTokenExpiresAtMillis());
  }

  @Override
  public synchronized MutualTls tls() {
    return certificate.tls();
  }

  @Override
  public synchronized MutualTls renewIfDue() {
    boolean due = SuspendAwareClock.nanos() - renewAtNanos >= 0;
    try {
      String token = read(tokenFile);
      // A new token is exchanged at once, because it may expire before the renewal is due.
      if (due || !token.equals(lastToken)) {
        lastToken = token;
        due = true;
        certificate = exchange(certificate.address(), token, RENEWAL_TIMEOUT);
        renewAtNanos = SuspendAwareClock.nanos() + certificate.halfLifeNanos();
        lastWarning = "";
      }
    } catch (SkerryException e) {
      if (due) { // otherwise the file may just be half written
        renewAtNanos = SuspendAwareClock.nanos() + RETRY_DELAY.toNanos();
        warn("cannot renew the workload's certificate: " + e.getMessage());
      }
    }
    return certificate.tls();
  }

  private void warn(String warning) {
    if (!warning.equals(lastWarning)) {
      lastWarning = warning;
      System.getLogger(WorkloadLogin.class.getName()).log(System.Logger.Level.WARNING, warning);
    }
  }

  @Override
  public synchronized String toString() {
    return "WorkloadLogin[" + certificate.address().user() + " at " + cluster() + ']';
  }
}
