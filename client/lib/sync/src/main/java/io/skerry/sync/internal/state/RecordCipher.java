package io.skerry.sync.internal.state;

import java.io.IOException;

/// Protects the keys and values of a database at rest. Implementations are thread-safe.
public interface RecordCipher {
  /// Stores keys and values as they are.
  RecordCipher NONE =
      new RecordCipher() {
        @Override
        public byte[] blind(byte[] key) {
          return key;
        }

        @Override
        public byte[] encrypt(byte[] id, byte[] value) {
          return value;
        }

        @Override
        public byte[] decrypt(byte[] id, byte[] stored) {
          return stored;
        }
      };

  /// Returns a deterministic, collision-resistant substitute for a lookup key.
  byte[] blind(byte[] key);

  /// Encrypts a value and binds it to the record's `id`.
  byte[] encrypt(byte[] id, byte[] value);

  /// Reverses [#encrypt].
  ///
  /// @throws IOException if the record was modified or belongs to another ID
  byte[] decrypt(byte[] id, byte[] stored) throws IOException;
}
