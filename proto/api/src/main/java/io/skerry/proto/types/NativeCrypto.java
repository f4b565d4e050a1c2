package io.skerry.proto.types;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.crypto.Cipher;

/// Loads the Amazon Corretto Crypto Provider, if it is available. Thread-safe.
///
/// The JDK's ciphers and digests are fast only in code compiled by C2. The native provider is fast
/// from the first block but takes time to load, so it is loaded in the background once the process
/// has handled enough data. It is never registered with the JVM.
public final class NativeCrypto {
  /// Processes that encrypt, decrypt and hash less data in total never load the provider.
  public static final int LOAD_THRESHOLD_BYTES = 2 << 20;

  public static final NativeCrypto SHARED =
      new NativeCrypto(NativeCrypto::loadProvider, NativeCrypto::runInBackground);

  private static final String PROVIDER =
      "com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider";

  private static final int SPEED_SAMPLES = 5;

  private final Supplier<Optional<Provider>> loader;
  private final Executor executor;
  private final AtomicLong bytesUntilLoad = new AtomicLong(LOAD_THRESHOLD_BYTES);
  private volatile Optional<Provider> loaded = Optional.empty();
  private volatile boolean loadFinished;
  private volatile boolean sha512Faster;

  public NativeCrypto(Supplier<Optional<Provider>> loader, Executor executor) {
    this.loader = loader;
    this.executor = executor;
  }

  /// Returns the provider, once it is loaded.
  ///
  /// @param bytes the amount of data that the caller will process
  public Optional<Provider> provider(int bytes) {
    if (bytesUntilLoad.get() > 0) {
      long remaining = bytesUntilLoad.getAndAdd(-bytes);
      if (remaining > 0 && remaining <= bytes) {
        executor.execute(() -> {
          loaded = loader.get();
          sha512Faster = loaded.isPresent() && measureSha512Faster();
          loadFinished = true;
        });
      }
    }
    return loaded;
  }

  /// Returns whether the provider has been loaded or found to be unavailable.
  public boolean isLoadFinished() {
    return loadFinished;
  }

  /// Returns whether the native provider is loaded and computes SHA-512 faster than SHA-256.
  public boolean isSha512Faster() {
    return sha512Faster;
  }

  /// Measures instead of reading the CPU's features, for which Java has no API. The minimum of
  /// several samples ignores interruptions.
  private boolean measureSha512Faster() {
    byte[] sample = new byte[BlockLayout.DEFAULT_BLOCK_BYTES];
    long sha256Nanos = Long.MAX_VALUE;
    long sha512Nanos = Long.MAX_VALUE;
    for (int i = 0; i < SPEED_SAMPLES; i++) {
      sha256Nanos = Math.min(sha256Nanos, nanosToHash("SHA-256", sample));
      sha512Nanos = Math.min(sha512Nanos, nanosToHash("SHA-512", sample));
    }
    return sha512Nanos < sha256Nanos;
  }

  private long nanosToHash(String algorithm, byte[] sample) {
    MessageDigest digest = digest(algorithm, 0);
    long start = System.nanoTime();
    digest.update(sample);
    return System.nanoTime() - start;
  }

  /// Returns a new digest from the native provider or, until it is loaded, from the JDK.
  ///
  /// @param algorithm `SHA-256` or `SHA-512`
  /// @param bytes the amount of data that the caller will hash
  public MessageDigest digest(String algorithm, int bytes) {
    Optional<Provider> provider = provider(bytes);
    try {
      return provider.isPresent()
          ? MessageDigest.getInstance(algorithm, provider.get())
          : MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM does not support " + algorithm, e);
    }
  }

  /// Returns empty if the jar is absent, its library cannot be loaded, or the JVM rejects it.
  public static Optional<Provider> loadProvider() {
    try {
      Provider provider = (Provider) Class.forName(PROVIDER).getField("INSTANCE").get(null);
      // The provider has no algorithms if its library failed to load.
      return Optional.of(Cipher.getInstance("AES/GCM/NoPadding", provider).getProvider());
    } catch (ReflectiveOperationException
        | GeneralSecurityException
        | RuntimeException
        | LinkageError e) {
      System.getLogger(NativeCrypto.class.getName())
          .log(System.Logger.Level.DEBUG, "native cryptography is unavailable; using the JDK's", e);
      return Optional.empty();
    }
  }

  private static void runInBackground(Runnable load) {
    Thread thread = new Thread(load, "skerry-cipher-loader");
    thread.setDaemon(false); // lets the provider delete the library that it extracts
    thread.start();
  }
}
