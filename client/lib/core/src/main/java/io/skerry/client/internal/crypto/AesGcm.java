package io.skerry.client.internal.crypto;

import io.skerry.proto.types.NativeCrypto;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.Cipher;

/// Supplies AES-GCM ciphers, from [NativeCrypto] once it is loaded and from the JDK otherwise. The
/// JDK's are about 30 times slower until C2 has compiled them. Thread-safe.
public final class AesGcm {
  public static final AesGcm SHARED = new AesGcm(NativeCrypto.SHARED);

  private static final String TRANSFORMATION = "AES/GCM/NoPadding";

  private final NativeCrypto nativeCrypto;

  /// Creating a cipher costs as much as encrypting 4 KiB.
  private final ThreadLocal<Ciphers> jdkCiphers = ciphersOf(Optional::empty);

  private final ThreadLocal<Ciphers> nativeCiphers;

  /// Separate, because the native provider refuses to encrypt with the nonce it last decrypted.
  private record Ciphers(Cipher encryption, Cipher decryption) {}

  AesGcm(NativeCrypto nativeCrypto) {
    this.nativeCrypto = nativeCrypto;
    this.nativeCiphers = ciphersOf(() -> nativeCrypto.provider(0));
  }

  /// Returns the calling thread's cipher, which the caller must initialize.
  ///
  /// @param mode `Cipher.ENCRYPT_MODE` or `Cipher.DECRYPT_MODE`
  /// @param bytes the length of the message that the cipher will process
  public Cipher cipher(int mode, int bytes) {
    Ciphers ciphers = (nativeCrypto.provider(bytes).isPresent() ? nativeCiphers : jdkCiphers).get();
    return mode == Cipher.ENCRYPT_MODE ? ciphers.encryption() : ciphers.decryption();
  }

  private static ThreadLocal<Ciphers> ciphersOf(Supplier<Optional<Provider>> provider) {
    return ThreadLocal.withInitial(
        () -> new Ciphers(newCipher(provider.get()), newCipher(provider.get())));
  }

  private static Cipher newCipher(Optional<Provider> provider) {
    try {
      return provider.isPresent()
          ? Cipher.getInstance(TRANSFORMATION, provider.get())
          : Cipher.getInstance(TRANSFORMATION);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support AES-GCM", e);
    }
  }
}
