package io.skerry.sync.replica;

import io.skerry.sync.internal.state.RecordCipher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Encrypts the engine's state and stamps each record with the revision of the store. If the store
/// alone returns to an earlier revision, later records are rejected. Otherwise the files that the
/// store has lost would appear to have been deleted. Thread-safe.
final class StateCipher implements RecordCipher {
  private static final int STAMP_BYTES = 2 * Long.BYTES;

  private final StoreCipher cipher;
  private final RecordStore store;

  StateCipher(StoreCipher cipher, RecordStore store) {
    this.cipher = cipher;
    this.store = store;
  }

  @Override
  public byte[] blind(byte[] key) {
    return cipher.blind(key);
  }

  @Override
  public byte[] encrypt(byte[] id, byte[] value) {
    RecordStore.Revision revision = store.revision();
    ByteBuffer out = ByteBuffer.allocate(STAMP_BYTES + value.length);
    out.putLong(revision.epoch()).putLong(revision.sequence()).put(value);
    return cipher.encrypt(id, out.array());
  }

  @Override
  public byte[] decrypt(byte[] id, byte[] stored) throws IOException {

    ByteBuffer in = ByteBuffer.wrap(cipher.decrypt(id, stored));
    if (!store.includes(new RecordStore.Revision(in.getLong(), in.getLong()))) {
      throw new ReplicaDamagedException("the store is older than the sync state");
    }
    return Arrays.copyOfRange(in.array(), STAMP_BYTES, in.limit());
  }
}
