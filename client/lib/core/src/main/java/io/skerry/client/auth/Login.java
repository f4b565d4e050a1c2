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
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Exchanges a credential for certificates that last at most an hour, and renews each at half its
/// lifetime. Pass it to `ClientConfig.ofToken`. Thread-safe.
public abstract sealed class Login permits DeviceLogin, TokenLogin, WorkloadLogin {
  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(10);

  /// A refusal is usually permanent, but may be caused by a wrong server clock.
  private static final Duration RETRY_AFTER_REFUSAL = Duration.ofSeconds(15);

  private final Supplier<KeyPair> keys;
  private final Exchange exchange;

  /// The earliest retry of each refused secret, by [SuspendAwareClock].
  private final Map<String, Long> retryAtNanos = new HashMap<>();

  private volatile Certificate certificate;
  private String lastWarning = "";

  /// The request for one kind of credential.
  interface Exchange {
    JoinCall call(JoinToken credential, KeyPair key, long timeoutMillis)
        throws GeneralSecurityException;
  }

  /// @param credential for the next exchange; follows replaced servers and a CA rotation
  private record Certificate(
      JoinToken credential, MutualTls tls, JoinReply reply, long renewAtNanos) {
    boolean isDue() {
      return reply.getExpiresAtMillis() < reply.getTokenExpiresAtMillis()
          && SuspendAwareClock.nanos() - renewAtNanos >= 0;
    }
  }

  /// Obtains the first certificate.
  ///
  /// @param credential the cluster's join addresses, with the secret that `exchange` presents
  /// @param keys supplies the key of each certificate
  Login(JoinToken credential, Supplier<KeyPair> keys, Exchange exchange, Duration timeout)
      throws SkerryException {
    this.keys = keys;
    this.exchange = exchange;
    this.certificate = obtain(credential, keys.get(), exchange, timeout);
  }

  private static Certificate obtain(
      JoinToken credential, KeyPair key, Exchange exchange, Duration timeout)
      throws SkerryException {
    try {
      JoinReply reply = exchange.call(credential, key, timeout.toMillis()).execute();
      TrustBundle trust = TrustBundle.parse(reply.getCaCertificate());
      Duration ttl = Duration.ofMillis(reply.getExpiresAtMillis() - reply.getServerTimeMillis());
      return new Certificate(
          new JoinToken(
              credential.cluster(),
              JoinToken.fingerprint(trust.newest()),
              reply.getJoinServersCount() == 0 ? credential.servers() : reply.getJoinServersList(),
              credential.secret()),
          new MutualTls(key.getPrivate(), Pem.certificates(reply.getCertificateChain()), trust),
          reply,
          SuspendAwareClock.nanos() + ttl.toNanos() / 2);
    } catch (GeneralSecurityException e) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT, "", "cannot obtain a certificate: " + e.getMessage(), e);
    }
  }

  JoinToken credential() {
    return certificate.credential();
  }

  JoinReply reply() {
    return certificate.reply();
  }

  /// Returns the credential that should replace the current one, or else the current one.
  JoinToken newestCredential() throws SkerryException {
    return credential();
  }

  /// Returns the ID of the cluster.
  public String cluster() {
    return credential().cluster();
  }

  /// Returns the gRPC addresses of the metadata servers, as host:port.
  public List<String> servers() {
    return reply().getMetadataServersList();
  }

  /// Returns the time after which the certificate can no longer be renewed. For a device, and
  /// normally for a workload, it is in the distant future.
  public Instant expiresAt() {
    return Instant.ofEpochMilli(reply().getTokenExpiresAtMillis());
  }

  /// Returns the current credentials without renewing them.
  public MutualTls tls() {
    return certificate.tls();
  }

  /// Returns the credentials, renewing them first if due. If renewal fails, returns the previous
  /// credentials and retries on a later call.
  public synchronized MutualTls renewIfDue() {
    retryAtNanos.values().removeIf(it -> it - SuspendAwareClock.nanos() <= 0);
    try {
      // A new token is exchanged at once, because it may expire before the renewal is due.
      JoinToken newest = newestCredential();
      if (!newest.secret().equals(credential().secret())) {
        renew(newest);
      }
    } catch (SkerryException e) {
      if (certificate.isDue()) { // otherwise a file may just be half written
        warn(e);
      }
    }
    if (certificate.isDue()) {
      renew(credential());
    }
    return tls();
  }

  private void renew(JoinToken credential) {
    try {
      if (!retryAtNanos.containsKey(credential.secret())) {
        certificate = obtain(credential, keys.get(), exchange, RENEWAL_TIMEOUT);
        lastWarning = "";
      }
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.UNAVAILABLE) { // requests report an outage themselves
        retryAtNanos.put(
            credential.secret(), SuspendAwareClock.nanos() + RETRY_AFTER_REFUSAL.toNanos());
        warn(e);
      }
    }
  }

  private void warn(SkerryException failure) {
    String warning = "cannot renew the certificate: " + failure.getMessage();
    if (!warning.equals(lastWarning)) {
      lastWarning = warning;
      System.getLogger(Login.class.getName()).log(System.Logger.Level.WARNING, warning);
    }
  }

  /// Logs in with the same credential at a mirror partner. This login is not affected.
  ///
  /// @throws SkerryException TOKEN_REFUSED if no link has carried the credential there; UNAVAILABLE
  ///   if no server responds within the timeout
  public abstract Login at(PartnerSite partner, Duration timeout) throws SkerryException;

  @Override
  public String toString() {
    return getClass().getSimpleName() + '[' + reply().getName() + " at " + cluster() + ']';
  }
}
