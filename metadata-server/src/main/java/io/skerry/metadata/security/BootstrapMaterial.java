package io.skerry.metadata.security;

import io.skerry.metadata.model.keys.Secret;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// The initial state that the first leader of the root group writes to an empty cluster. Every
/// initial metadata server has the same file. Its secrets are wrapped by the master key.
///
/// @param secrets the CA and the first MAC secret
/// @param admin name of the first administrator
/// @param adminKeyHash SHA-256 of that administrator's public key, in hex
public record BootstrapMaterial(
    String cluster,
    long incarnation,
    int dataGroups,
    List<Secret> secrets,
    String admin,
    String adminKeyHash) {
  private static final int MAGIC = 0x534b4231; // "SKB1"
  private static final int MAX_SECRETS = 64;
  private static final int MAX_BYTES = 64 * 1024;

  public BootstrapMaterial {
    secrets = List.copyOf(secrets);
  }

  /// Returns the file contents: a magic number, the fields, and a CRC-32C of both.
  public byte[] encoded() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeInt(MAGIC);
      out.writeUTF(cluster);
      out.writeLong(incarnation);
      out.writeInt(dataGroups);
      out.writeInt(secrets.size());
      for (Secret secret : secrets) {
        out.writeInt(secret.kind().number());
        out.writeInt(secret.version());
        out.writeInt(secret.wrapped().length);
        out.write(secret.wrapped());
      }
      out.writeUTF(admin);
      out.writeUTF(adminKeyHash);
      out.writeInt(checksum(bytes.toByteArray(), out.size()));
    } catch (IOException e) {
      throw new IllegalStateException("writing to memory failed", e);
    }
    return bytes.toByteArray();
  }

  /// Reads a bootstrap file.
  ///
  /// @throws IOException with a user-facing message, if the file is missing or corrupt
  public static BootstrapMaterial read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("bootstrap file " + file + " is missing");
    }
    if (Files.size(file) > MAX_BYTES) {
      throw new IOException("file " + file + " is too large to be a bootstrap file");
    }
    byte[] bytes = Files.readAllBytes(file);
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      if (in.readInt() != MAGIC) {
        throw new IOException("wrong magic number");
      }
      BootstrapMaterial material =
          new BootstrapMaterial(
              in.readUTF(), in.readLong(), in.readInt(), secrets(in), in.readUTF(), in.readUTF());
      int length = bytes.length - in.available();
      if (in.readInt() != checksum(bytes, length) || in.available() != 0) {
        throw new IOException("checksum mismatch");
      }
      return material;
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException("bootstrap file " + file + " is corrupt: " + e.getMessage(), e);
    }
  }

  private static List<Secret> secrets(DataInputStream in) throws IOException {
    List<Secret> secrets = new ArrayList<>();
    int count = in.readInt();
    for (int i = 0; i < Math.min(count, MAX_SECRETS); i++) {
      Secret.Kind kind = Secret.Kind.ofNumber(in.readInt());
      int version = in.readInt();
      int length = in.readInt();
      if (length < 0 || length > MAX_BYTES) {
        throw new IOException("invalid secret length: " + length + " bytes");
      }
      byte[] wrapped = new byte[length];
      in.readFully(wrapped);
      secrets.add(new Secret(kind, version, wrapped));
    }
    return secrets;
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
