package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.PartnerSite;
import io.skerry.transport.security.MutualTls;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// A source of short-lived certificates; pass it to `ClientConfig.ofToken`. Thread-safe.
public sealed interface Login permits DeviceLogin, TokenLogin, WorkloadLogin {
  /// Returns the ID of the cluster.
  String cluster();

  /// Returns the gRPC addresses of the metadata servers, as host:port.
  List<String> servers();

  /// Returns the time after which the certificate can no longer be renewed.
  Instant expiresAt();

  /// Returns the current credentials without renewing them.
  MutualTls tls();

  /// Returns the credentials, renewing them first if due. If renewal fails, returns the previous
  /// credentials and retries on a later call.
  MutualTls renewIfDue();

  /// Logs in with the same credential at a mirror partner. This login is not affected.
  ///
  /// @throws SkerryException TOKEN_REFUSED if no link has carried the credential there; UNAVAILABLE
  ///   if no server responds within the timeout
  Login at(PartnerSite partner, Duration timeout) throws SkerryException;
}
