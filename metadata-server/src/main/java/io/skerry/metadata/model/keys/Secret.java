package io.skerry.metadata.model.keys;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.util.Arrays;

/// A secret of the cluster, wrapped by the master key (AES-KW).
@SuppressWarnings("ArrayRecordComponent") // never mutated; compared by content
public record Secret(Kind kind, int version, byte[] wrapped) implements Row {
  /// The purpose of a secret. The numbers are persisted.
  public enum Kind {
    /// The CA's private key in PKCS #8, padded to a multiple of 8 bytes.
    CA_KEY(1),
    /// The CA certificate in DER, followed during a rotation by the previous CA's certificate and
    /// the cross-certificate. Not wrapped.
    CA_CERTIFICATE(2),
    /// 32 bytes from which the keys for capabilities and receipts are derived.
    MAC(3);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    public static Kind ofNumber(int number) {
      return EnumNumbers.find(values(), Kind::number, number, "secret kind");
    }
  }

  public static RowKey<Secret> key(Kind kind, int version) {
    return new KeyBytes().int32(kind.number).int32(version).key(Table.SECRET);
  }

  /// Returns the range of all versions of a secret, oldest first.
  public static RowRange<Secret> of(Kind kind) {
    return new KeyBytes().int32(kind.number).range(Table.SECRET);
  }

  @Override
  public RowKey<Secret> key() {
    return key(kind, version);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Secret s
        && kind == s.kind
        && version == s.version
        && Arrays.equals(wrapped, s.wrapped);
  }

  @Override
  public int hashCode() {
    return 31 * kind.number + version;
  }

  @Override
  public String toString() {
    return "Secret[" + kind + " " + version + "]";
  }
}
