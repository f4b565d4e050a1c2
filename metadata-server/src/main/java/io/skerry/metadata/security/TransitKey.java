package io.skerry.metadata.security;

import io.skerry.daemon.tls.SecretFilePermissions;
import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.ShellCommand;
import io.skerry.transport.security.KeyStoreText;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// A master key in the Transit secrets engine of HashiCorp Vault or OpenBao. The key never leaves
/// the engine; secrets are sent there over TLS to be wrapped and unwrapped. A ciphertext is text
/// that starts with `vault:` and the key version.
final class TransitKey implements MasterKey {
  private static final String CIPHERTEXT_PREFIX = "vault:";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern BULLETS_AND_WHITESPACE = Pattern.compile("[\\s*]+");
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /// Short, because server startup and namespace creation block on these requests.
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final int MAX_ATTEMPTS = 3;
  private static final Duration RETRY_BACKOFF = Duration.ofMillis(200);
  private static final int OK = 200;
  private static final int BAD_REQUEST = 400;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int SERVER_ERRORS = 500;

  private final KeyStoreText.Transit entry;
  private volatile Optional<HttpClient> cachedClient = Optional.empty();

  TransitKey(KeyStoreText.Transit entry) {
    this.entry = entry;
  }

  @Override
  public String name() {
    return entry.name();
  }

  @Override
  public boolean isVersioned() {
    return true;
  }

  @Override
  public byte[] wrap(byte[] secret) {
    String plaintext = Base64.getEncoder().encodeToString(secret);
    try {
      return ascii(call("encrypt", "plaintext", plaintext, "ciphertext"));
    } catch (GeneralSecurityException e) {
      throw new KeyServiceException(name() + " failed to encrypt: " + e.getMessage(), e);
    }
  }

  @Override
  public byte[] unwrap(byte[] wrapped) throws GeneralSecurityException {
    return Base64.getDecoder()
        .decode(call("decrypt", "ciphertext", ciphertext(wrapped), "plaintext"));
  }

  /// Rewraps inside the engine, without exposing the plaintext.
  @Override
  public byte[] rewrap(byte[] wrapped) throws GeneralSecurityException {
    return ascii(call("rewrap", "ciphertext", ciphertext(wrapped), "ciphertext"));
  }

  private static String ciphertext(byte[] wrapped) throws GeneralSecurityException {
    String text = new String(wrapped, StandardCharsets.ISO_8859_1);
    if (!text.startsWith(CIPHERTEXT_PREFIX)) {
      throw new GeneralSecurityException("not a Transit ciphertext");
    }
    return text;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /// @throws GeneralSecurityException if the engine rejects the input as invalid
  private String call(String operation, String field, String value, String resultField)
      throws GeneralSecurityException {
    HttpResponse<String> response = send(request(operation, field, value));
    int status = response.statusCode();
    if (status == BAD_REQUEST) {
      throw new GeneralSecurityException(errors(response.body()));
    }
    try {
      JsonNode result =
          status == OK ? JSON.readTree(response.body()).at("/data/" + resultField) : null;
      if (result != null && result.isString()) {
        return result.stringValue();
      }
    } catch (JacksonException e) {
      throw new KeyServiceException(name() + " returned invalid JSON", e);
    }
    throw new KeyServiceException(
        "%s rejected the %s request: %d %s"
            .formatted(name(), operation, status, errors(response.body())),
        new IOException("status " + status));
  }

  /// Flattens Vault's errors, which may be multi-line bulleted lists, into one line.
  private static String errors(String body) {
    try {
      StringBuilder line = new StringBuilder();
      JSON.readTree(body)
          .path("errors")
          .forEach(error -> line.append(error.asString()).append(' '));
      return BULLETS_AND_WHITESPACE.matcher(line).replaceAll(" ").strip();
    } catch (JacksonException e) {
      return "";
    }
  }

  private HttpRequest request(String operation, String field, String value) {
    String url = "%s/v1/%s/%s/%s".formatted(entry.address(), entry.mount(), operation, entry.key());
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url))
            .timeout(TIMEOUT)
            .header("X-Vault-Request", "true")
            .header("X-Vault-Token", token())
            .header("Content-Type", "application/json")
            .POST(
                HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(Map.of(field, value))));
    if (!entry.namespace().isEmpty()) {
      request.header("X-Vault-Namespace", entry.namespace());
    }
    return request.build();
  }

  /// Rereads the token on every request, because a Vault agent may renew it.
  private String token() {
    Path file = Path.of(entry.tokenFile());
    try {
      if (SecretFilePermissions.isAccessibleToOthers(file)) {
        throw new IOException(
            "accessible to other users; run: " + ShellCommand.of("chmod 600 %s", file));
      }
      return SavedText.read(file).strip();
    } catch (IOException e) {
      throw new KeyServiceException("token file " + file + " of " + name() + ": " + e, e);
    }
  }

  /// Applies an overall timeout, because the request timeout covers only the response headers.
  private HttpResponse<String> exchange(HttpRequest request)
      throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<String>> response =
        client().sendAsync(request, HttpResponse.BodyHandlers.ofString());
    try {
      return response.get(2 * TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (TimeoutException e) {
      response.cancel(true);
      throw new IOException("timed out reading the response", e);
    }
  }

  private HttpResponse<String> send(HttpRequest request) {
    IOException lastFailure = new IOException("no response");
    try {
      for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
        LockSupport.parkNanos(RETRY_BACKOFF.toNanos() * attempt);
        try {
          HttpResponse<String> response = exchange(request);
          int status = response.statusCode();
          if (status < SERVER_ERRORS && status != TOO_MANY_REQUESTS) {
            return response;
          }
          lastFailure = new IOException("status " + status + ' ' + errors(response.body()));
        } catch (IOException e) {
          lastFailure = e;
          cachedClient = Optional.empty(); // the CA file may have changed
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new KeyServiceException("interrupted while calling " + name(), e);
    }
    throw new KeyServiceException(name() + " is unavailable: " + lastFailure, lastFailure);
  }

  private HttpClient client() {
    HttpClient client = cachedClient.orElseGet(this::newClient);
    cachedClient = Optional.of(client);
    return client;
  }

  private HttpClient newClient() {
    HttpClient.Builder client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT);
    if (!entry.caFile().isEmpty()) {
      client.sslContext(sslContextTrusting(Path.of(entry.caFile())));
    }
    return client.build();
  }

  private SSLContext sslContextTrusting(Path file) {
    try {
      return TrustedCas.sslContext(SavedText.read(file));
    } catch (IOException | GeneralSecurityException e) {
      throw new KeyServiceException("CA file " + file + " of " + name() + ": " + e, e);
    }
  }
}
