package io.skerry.hadoop;

import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.auth.Login;
import io.skerry.client.auth.TokenLogin;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.security.token.Token;
import org.apache.hadoop.security.token.TokenIdentifier;

/// Wraps Skerry access tokens as Hadoop delegation tokens (ADR 0008).
final class DelegationTokens {
  private DelegationTokens() {}

  /// Issues a token for the connection's user. A connection that itself authenticated with a token
  /// forwards that token instead. A workload has none to give: its tasks present their own.
  ///
  /// @param uri the file system URI, used as the service name by which tasks find the token
  static Optional<Token<SkerryTokenIdentifier>> issue(
      Connection connection, URI uri, String renewer, Duration ttl) throws IOException {
    if (connection.isImpersonating()) {
      // The token would be the service's, and the job's code would gain all its permissions.
      throw new AccessControlException(
          "%s: proxy user %s cannot obtain a token; give the job a token of that user"
              .formatted(uri, connection.user()));
    }
    Optional<Login> existingLogin = connection.login();
    if (existingLogin.isPresent()) {
      if (!(existingLogin.get() instanceof TokenLogin login)) {
        return Optional.empty();
      }
      SkerryTokenIdentifier identifier = identifier(login.user(), renewer, login.expiresAt());
      identifier.markForwarded();
      return Optional.of(token(identifier, login.text(), uri));
    }
    NewAccessToken created =
        HadoopExceptions.call(
            () -> connection.admin().createAccessToken("", "Hadoop, renewer " + renewer, ttl));
    Instant expiresAt = created.status().expires().orElseThrow();
    return Optional.of(
        token(identifier(created.status().user(), renewer, expiresAt), created.text(), uri));
  }

  private static SkerryTokenIdentifier identifier(String user, String renewer, Instant expiresAt) {
    SkerryTokenIdentifier identifier = new SkerryTokenIdentifier(user, renewer);
    identifier.setIssueDate(System.currentTimeMillis());
    identifier.setMaxDate(expiresAt.toEpochMilli());
    return identifier;
  }

  private static Token<SkerryTokenIdentifier> token(
      SkerryTokenIdentifier identifier, String text, URI uri) {
    byte[] password = text.getBytes(StandardCharsets.UTF_8);
    return new Token<>(
        identifier.getBytes(), password, identifier.getKind(), new Text(uri.toString()));
  }

  /// Finds the access token for a file system in a user's credentials.
  static Optional<String> find(UserGroupInformation user, URI uri) {
    String service = uri.toString();
    for (Token<? extends TokenIdentifier> token : user.getTokens()) {
      if (token.getKind().equals(SkerryTokenIdentifier.KIND)
          && token.getService().toString().equals(service)) {
        return Optional.of(text(token));
      }
    }
    return Optional.empty();
  }

  /// Returns whether the token was forwarded rather than issued for this job, which must then not
  /// cancel it.
  static boolean isForwarded(Token<?> token) throws IOException {
    SkerryTokenIdentifier identifier = new SkerryTokenIdentifier();
    identifier.readFields(new DataInputStream(new ByteArrayInputStream(token.getIdentifier())));
    return identifier.isForwarded();
  }

  static String text(Token<?> token) {
    return new String(token.getPassword(), StandardCharsets.UTF_8);
  }
}
