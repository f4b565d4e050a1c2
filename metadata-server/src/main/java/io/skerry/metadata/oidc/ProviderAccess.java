package io.skerry.metadata.oidc;

import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyWrap;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Optional;

/// Holds the client of the configured provider, and remembers whether its calls fail. Thread-safe.
public final class ProviderAccess implements AutoCloseable {
  private final KeyRing keys;
  private volatile Optional<Connection> current = Optional.empty();
  private volatile Optional<String> problem = Optional.empty();

  public ProviderAccess(KeyRing keys) {
    this.keys = keys;
  }

  /// A provider's row, its client and its unwrapped token key.
  public record Connection(IdentityProvider row, ProviderClient client, KeyWrap key) {}

  /// Returns the connection for the current row. May block on a key service.
  public Connection connect(IdentityProvider row) throws ProviderException {
    Optional<Connection> cached = current.filter(it -> it.row().equals(row));
    if (cached.isPresent()) {
      return cached.get();
    }
    KeyWrap key = keys.unwrapKey(row.tokenKey());
    var client = new ProviderClient(row.settings(), unwrap(key, row.clientSecret()));
    Connection connection = new Connection(row, client, key);
    // The previous client may be in use. Its threads end once it is unreachable.
    current = Optional.of(connection);
    return connection;
  }

  /// Returns the stored form of a client secret or refresh token.
  public static String wrap(KeyWrap key, String secret) {
    return Base64.getEncoder()
        .encodeToString(key.wrapPadded(secret.getBytes(StandardCharsets.UTF_8)));
  }

  public static String unwrap(KeyWrap key, String stored) {
    try {
      return new String(
          key.unwrapPadded(Base64.getDecoder().decode(stored)), StandardCharsets.UTF_8);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a secret of the identity provider is corrupt", e);
    }
  }

  /// Returns why this server's background calls to the provider fail, if they do.
  public Optional<String> problem() {
    return problem;
  }

  void setProblem(Optional<String> reason) {
    problem = reason;
  }

  /// Returns the health warning for [#problem].
  public Optional<HealthNotice> warning() {
    return problem.map(reason ->
        new HealthNotice(
            NoticeCode.PROVIDER_FAILING,
            Subject.CLUSTER,
            "calls to the identity provider fail, so its accounts stop working when their"
                + " leases end (see skerry user list): "
                + reason));
  }

  @Override
  public void close() {
    current.ifPresent(it -> it.client().close());
  }
}
