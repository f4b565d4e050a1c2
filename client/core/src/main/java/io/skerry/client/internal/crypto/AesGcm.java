package io.skerry.client.internal.crypto;

import java.security.GeneralSecurityException;
import java.security.Provider;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.crypto.Cipher;

/// Supplies AES-GCM ciphers, from the Amazon Corretto Crypto Provider if it is available and from
/// the JDK otherwise. Thread-safe.
///
/// The JDK uses hardware AES only in code compiled by C2, and is about 30 times slower until then.
/// The native provider is fast from the first block but takes time to load, so it is loaded in the
/// background once the process has handled enough data. It is never registered with the JVM.
public final class AesGcm {
  /// Processes that handle less data never load the native provider.
  static final int LOAD_THRESHOLD_BYTES = 2 << 20;

  public static final AesGcm SHARED =
      new AesGcm(AesGcm::loadNativeProvider, AesGcm::runInBackground);

  private static final String TRANSFORMATION = "AES/GCM/NoPadding";
  private static final String NATIVE_PROVIDER =
      "com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider";

  private final Supplier<Optional<Provider>> loader;
  private final Executor executor;
  private final AtomicLong bytesUntilLoad = new AtomicLong(LOAD_THRESHOLD_BYTES);
  private volatile Optional<Provider> loaded = Optional.empty();

  /// Creating a cipher costs as much as encrypting 4 KiB.
  private volatile ThreadLocal<Ciphers> ciphers = ciphersOf(Optional.empty());

  /// Separate, because the native provider refuses to encrypt with the nonce it last decrypted.
  private record Ciphers(Cipher encryption, Cipher decryption) {}

  AesGcm(Supplier<Optional<Provider>> loader, Executor executor) {
    this.loader = loader;
    this.executor = executor;
  }

  /// Returns the calling thread's cipher, which the caller must initialize.
  ///
  /// @param mode `Cipher.ENCRYPT_MODE` or `Cipher.DECRYPT_MODE`
  /// @param bytes the length of the message that the cipher will process
  public Cipher cipher(int mode, int bytes) {
    count(bytes);
    return mode == Cipher.ENCRYPT_MODE ? ciphers.get().encryption() : ciphers.get().decryption();
  }

  /// Returns the native provider, once it is loaded, for other algorithms.
  ///
  /// @param bytes the amount of data that the caller has processed since its last call
  public Optional<Provider> provider(int bytes) {
    count(bytes);
    return loaded;
  }

  private void count(int bytes) {
    if (bytesUntilLoad.get() > 0) {
      long remaining = bytesUntilLoad.getAndAdd(-bytes);
      if (remaining > 0 && remaining <= bytes) {
        executor.execute(
            () -> {
              loaded = loader.get();
              ciphers = ciphersOf(loaded);
            });
      }
    }
  }

  /// Returns empty if the jar is absent, its library cannot be loaded, or the JVM rejects it.
  static Optional<Provider> loadNativeProvider() {
    try {
      Provider provider = (Provider) Class.forName(NATIVE_PROVIDER).getField("INSTANCE").get(null);
      // The provider has no algorithms if its library failed to load.
      return Optional.of(Cipher.getInstance(TRANSFORMATION, provider).getProvider());
    } catch (ReflectiveOperationException
        | GeneralSecurityException
        | RuntimeException
        | LinkageError e) {
      System.getLogger(AesGcm.class.getName())
          .log(System.Logger.Level.DEBUG, "native AES-GCM is unavailable; using the JDK's", e);
      return Optional.empty();
    }
  }

  private static void runInBackground(Runnable load) {
    Thread thread = new Thread(load, "skerry-cipher-loader");
    thread.setDaemon(false); // lets the provider delete the library that it extracts
    thread.start();
  }

  private static ThreadLocal<Ciphers> ciphersOf(Optional<Provider> provider) {
    return ThreadLocal.withInitial(() -> new Ciphers(newCipher(provider), newCipher(provider)));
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
