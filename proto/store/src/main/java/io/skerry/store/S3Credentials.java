package io.skerry.store;

import io.skerry.proto.files.SavedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.profiles.ProfileFile;

/// Takes a store's credentials from the profile with its name in the server's credentials file, or
/// from the profile `default`, or from the SDK's provider chain. The file is read for every
/// request, so a change needs no restart. Thread-safe.
final class S3Credentials implements AwsCredentialsProvider {
  private final String store;
  private final Optional<Path> file;
  private String content = "";
  private @Nullable AwsCredentialsProvider provider;
  private volatile String source = "";

  /// No credentials could be loaded. The message contains nothing from the file.
  static final class UnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnavailableException(String message) {
      super(message);
    }
  }

  /// @param store the store's name; if empty, a file's only profile also applies
  S3Credentials(String store, Optional<Path> file) {
    this.store = store;
    this.file = file;
  }

  /// Says where the credentials came from, for messages.
  String source() {
    return source;
  }

  @Override
  public AwsCredentials resolveCredentials() {
    AwsCredentialsProvider current = provider(readFile());
    try {
      return current.resolveCredentials();
    } catch (RuntimeException e) {
      forget();
      throw new UnavailableException(
          current instanceof DefaultCredentialsProvider
              ? noCredentials()
              : source + " needs aws_access_key_id and aws_secret_access_key");
    }
  }

  /// The SDK's chain reads `~/.aws/credentials` only once.
  private synchronized void forget() {
    provider = null;
  }

  private String noCredentials() {
    return ("the server has no credentials; put aws_access_key_id and aws_secret_access_key under"
            + " [%s] in %s, or start it with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY set")
        .formatted(
            store.isEmpty() ? "default" : store,
            file.map(Path::toString).orElse("~/.aws/credentials"));
  }

  private String readFile() {
    try {
      return file.filter(Files::exists).isEmpty() ? "" : SavedText.read(file.get());
    } catch (NoSuchFileException e) {
      return "";
    } catch (IOException e) {
      throw new UnavailableException(
          "user %s cannot read the credentials file %s"
              .formatted(System.getProperty("user.name"), file.orElseThrow()));
    }
  }

  private synchronized AwsCredentialsProvider provider(String latest) {
    if (provider == null || !latest.equals(content)) {
      ProfileFile profiles = parse(latest);
      Optional<String> profile = profile(profiles.profiles().keySet());
      source =
          profile
              .map(it -> "profile [" + it + "] in " + file.orElseThrow())
              .orElse("the server's environment");
      provider =
          profile.isEmpty()
              ? DefaultCredentialsProvider.builder().build()
              : ProfileCredentialsProvider.builder()
                  .profileFile(profiles)
                  .profileName(profile.get())
                  .build();
      content = latest;
    }
    return provider;
  }

  private Optional<String> profile(Set<String> names) {
    return store.isEmpty() && names.size() == 1
        ? names.stream().findAny()
        : Stream.of(store, "default").filter(names::contains).findFirst();
  }

  private ProfileFile parse(String text) {
    try {
      return ProfileFile.builder()
          .content(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)))
          .type(ProfileFile.Type.CREDENTIALS)
          .build();
    } catch (RuntimeException e) {
      throw new UnavailableException(
          file.orElseThrow()
              + " must consist of [PROFILE] lines, each followed by KEY = VALUE lines");
    }
  }
}
