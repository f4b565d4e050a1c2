package io.skerry.provision.join;

import io.skerry.client.auth.JoinKey;
import io.skerry.client.config.ClientConfigFile;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Sha256;
import io.skerry.provision.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/// The private key of an unfinished join.
///
/// It is saved before the request is sent so that `join` can be retried after a lost response: the
/// cluster accepts a used token again only with the same key.
final class PendingKey {
  private static final int NAME_BYTES = 16;

  private final Path file;

  PendingKey(Path file) {
    this.file = file;
  }

  /// Returns the pending key for a token. The file name is a hash and does not reveal the token.
  static PendingKey of(ProcessEnvironment environment, String token) {
    byte[] digest = Sha256.of(token.strip());
    String name = HexFormat.of().formatHex(digest, 0, NAME_BYTES) + ".pem";
    Path config = ClientConfigFile.of(environment).path().toAbsolutePath();
    return new PendingKey(config.resolveSibling("joining").resolve(name));
  }

  /// Loads the key, or generates and saves one.
  JoinKey loadOrCreate() throws IOException {
    if (Files.exists(file)) {
      try {
        return JoinKey.parse(Files.readString(file));
      } catch (SkerryException e) {
        throw new SkerryException(
            ErrorCode.INVALID_ARGUMENT,
            "",
            file + " is corrupt; delete it and request a new token",
            e);
      }
    }
    JoinKey key = JoinKey.create();
    Path dir = file.resolveSibling("");
    NodeFiles.createPrivateDir(dir);
    DurableFiles.replace(file, key.pem(), FileProtection.PRIVATE);
    return key;
  }

  /// Deletes the key file once no retry can need it.
  void delete() throws IOException {
    Files.deleteIfExists(file);
  }
}
