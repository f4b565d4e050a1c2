package io.skerry.metadata.security;

import io.skerry.transport.security.KeyStoreText;
import java.security.GeneralSecurityException;

/// A master key stored in the key store file. Wraps 256-bit keys with AES-KW and other secrets with
/// AES-KWP, and distinguishes the two by ciphertext length.
final class LocalKey implements MasterKey {
  private static final int WRAPPED_KEY_BYTES = KeyWrap.KEY_BYTES + 8;

  private final String name;
  private final KeyWrap wrap;

  LocalKey(KeyStoreText.Local entry) {
    this.name = entry.name();
    this.wrap = new KeyWrap(entry.key());
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public byte[] wrap(byte[] secret) {
    return secret.length == KeyWrap.KEY_BYTES ? wrap.wrap(secret) : wrap.wrapPadded(secret);
  }

  @Override
  public byte[] unwrap(byte[] wrapped) throws GeneralSecurityException {
    return wrapped.length == WRAPPED_KEY_BYTES ? wrap.unwrap(wrapped) : wrap.unwrapPadded(wrapped);
  }
}
