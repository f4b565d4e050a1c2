package io.skerry.metadata.security;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skerry.daemon.tls.SecretFilePermissions;
import io.skerry.transport.security.KeyStoreText;
import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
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
import javax.net.ssl.TrustManagerFactory;

/// A master key in the Transit secrets engine of HashiCorp Vault or OpenBao. The key never leaves
/// the engine; secrets are sent there over TLS to be wrapped and unwrapped. A ciphertext is text
/// that starts with `vault:` and the key version.
final class TransitKey implements MasterKey {
  private static final String WRAPPED = "vault:";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern LIST_MARKS = Pattern.compile("[\\s*]+");
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /// Short, because server startup and namespace creation block on these requests.
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final int TRIES = 3;
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final int OK = 200;
  private static final int BAD_REQUEST = 400;
  private static final int TOO_MANY = 429;
  private static final int SERVER_ERRORS = 500;

  private final KeyStoreText.Transit entry;
  private volatile Optional<HttpClient> kept = Optional.empty();

  TransitKey(KeyStoreText.Transit entry) {
    this.entry = entry;
  }

  @Override
  public String name() {
    return entry.name();
  }

  @Override
  public boolean renewable() {
    return true;
  }

  @Override
  public byte[] wrap(byte[] secret) {
    String plaintext = Base64.getEncoder().encodeToString(secret);
    try {
      return ascii(ask("encrypt", "plaintext", plaintext, "ciphertext"));
    } catch (GeneralSecurityException e) {
      throw new KeyServiceException(name() + " failed to encrypt: " + e.getMessage(), e);
    }
  }

  @Override
  public byte[] unwrap(byte[] wrapped) throws GeneralSecurityException {
    return Base64.getDecoder().decode(ask("decrypt", "ciphertext", own(wrapped), "plaintext"));
  }

  /// Rewraps inside the engine, without exposing the plaintext.
  @Override
  public byte[] rewrap(byte[] wrapped) throws GeneralSecurityException {
    return ascii(ask("rewrap", "ciphertext", own(wrapped), "ciphertext"));
  }

  private static String own(byte[] wrapped) throws GeneralSecurityException {
    String text = new String(wrapped, StandardCharsets.ISO_8859_1);
    if (!text.startsWith(WRAPPED)) {
      throw new GeneralSecurityException("not a Transit ciphertext");
    }
    return text;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /// @throws GeneralSecurityException if the engine rejects the input as invalid
  private String ask(String operation, String field, String value, String wanted)
      throws GeneralSecurityException {
    HttpResponse<String> response = send(request(operation, field, value));
    int status = response.statusCode();
    if (status == BAD_REQUEST) {
      throw new GeneralSecurityException(errors(response.body()));
    }
    try {
      JsonNode answer = status == OK ? JSON.readTree(response.body()).at("/data/" + wanted) : null;
      if (answer != null && answer.isTextual()) {
        return answer.textValue();
      }
    } catch (JsonProcessingException e) {
      throw new KeyServiceException(name() + " returned invalid JSON", e);
    }
    throw new KeyServiceException(
        "%s rejected the %s request: %d %s".formatted(name(), operation, status, errors(response.body())),
        new IOException("status " + status));
  }

  /// Flattens Vault's errors, which may be multi-line bulleted lists, into one line.
  private static String errors(String body) {
    try {
      StringBuilder line = new StringBuilder();
      JSON.readTree(body).path("errors").forEach(error -> line.append(error.asText()).append(' '));
      return LIST_MARKS.matcher(line).replaceAll(" ").strip();
    } catch (JsonProcessingException e) {
      return "";
    }
  }

  private HttpRequest request(String operation, String field, String value) {
    String url = "%s/v1/%s/%s/%s".formatted(entry.address(), entry.mount(), operation, entry.key());
    try {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(URI.create(url))
              .timeout(TIMEOUT)
              .header("X-Vault-Request", "true")
              .header("X-Vault-Token", token())
              .header("Content-Type", "application/json")
              .POST(
                  HttpRequest.BodyPublishers.ofString(
                      JSON.writeValueAsString(Map.of(field, value))));
      if (!entry.namespace().isEmpty()) {
        request.header("X-Vault-Namespace", entry.namespace());
      }
      return request.build();
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot serialize the request", e);
    }
  }

  /// Rereads the token on every request, because a Vault agent may renew it.
  private String token() {
    Path file = Path.of(entry.tokenFile());
    try {
      if (SecretFilePermissions.openToOthers(file)) {
        throw new IOException("accessible to other users; run: chmod 600 " + file);
      }
      return Files.readString(file, StandardCharsets.ISO_8859_1).strip();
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
    IOException last = new IOException("no response");
    try {
      for (int attempt = 0; attempt < TRIES; attempt++) {
        LockSupport.parkNanos(PAUSE.toNanos() * attempt);
        try {
          HttpResponse<String> response = exchange(request);
          int status = response.statusCode();
          if (status < SERVER_ERRORS && status != TOO_MANY) {
            return response;
          }
          last = new IOException("status " + status + ' ' + errors(response.body()));
        } catch (IOException e) {
          last = e;
          kept = Optional.empty(); // the CA file may have changed
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new KeyServiceException("interrupted while calling " + name(), e);
    }
    throw new KeyServiceException(name() + " is unavailable: " + last, last);
  }

  private HttpClient client() {
    HttpClient client = kept.orElseGet(this::newClient);
    kept = Optional.of(client);
    return client;
  }

  private HttpClient newClient() {
    HttpClient.Builder client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT);
    if (!entry.authorityFile().isEmpty()) {
      client.sslContext(trusting(Path.of(entry.authorityFile())));
    }
    return client.build();
  }

  private SSLContext trusting(Path file) {
    try {
      java.security.KeyStore trusted =
          java.security.KeyStore.getInstance(java.security.KeyStore.getDefaultType());
      trusted.load(null, null);
      int number = 0;
      for (X509Certificate certificate :
          Pem.certificates(Files.readString(file, StandardCharsets.ISO_8859_1))) {
        trusted.setCertificateEntry("authority-" + number, certificate);
        number++;
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new KeyServiceException("CA file " + file + " of " + name() + ": " + e, e);
    }
  }
}
