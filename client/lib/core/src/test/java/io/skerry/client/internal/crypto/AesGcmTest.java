package io.skerry.client.internal.crypto;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import io.skerry.proto.types.NativeCrypto;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import javax.crypto.Cipher;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(
    value = OS.LINUX,
    architectures = {"amd64", "aarch64"})
class AesGcmTest {
  private static final String JDK = "SunJCE";
  private static final String NATIVE = "AmazonCorrettoCryptoProvider";
  private static final int OFFSET = 7;

  private final ChunkCipher jdk =
      cipher(new AesGcm(new NativeCrypto(Optional::empty, Runnable::run)), JDK);
  private final ChunkCipher corretto =
      cipher(new AesGcm(new NativeCrypto(NativeCrypto::loadProvider, Runnable::run)), NATIVE);

  @Test
  void loadsOnceAfterTheThresholdWithoutWaitingOrRegistering() {
    List<Runnable> loads = new ArrayList<>();
    AesGcm aesGcm = new AesGcm(new NativeCrypto(NativeCrypto::loadProvider, loads::add));
    assertEquals(JDK, provider(aesGcm, NativeCrypto.LOAD_THRESHOLD_BYTES - 1));
    assertEquals(0, loads.size());
    assertEquals(JDK, provider(aesGcm, 1));
    assertEquals(JDK, provider(aesGcm, NativeCrypto.LOAD_THRESHOLD_BYTES));
    assertEquals(1, loads.size());
    loads.get(0).run();
    assertEquals(NATIVE, provider(aesGcm, 1));
    assertNull(Security.getProvider(NATIVE));
  }

  @Test
  void toleratesAnAbsentJar() throws Exception {
    URL[] classPath = {NativeCrypto.class.getProtectionDomain().getCodeSource().getLocation()};
    try (var loader = new URLClassLoader(classPath, ClassLoader.getPlatformClassLoader())) {
      Method load =
          loader.loadClass(NativeCrypto.class.getName()).getDeclaredMethod("loadProvider");
      assertEquals(Optional.empty(), load.invoke(null));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 16, 549, 65_536, 1 << 20})
  void providersProduceTheSameCiphertext(int length) {
    byte[] plain = random(length);
    assertArrayEquals(encrypt(jdk, plain), encrypt(corretto, plain));
    assertArrayEquals(encryptInPlace(jdk, length), encryptInPlace(corretto, length));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 549, 65_536})
  void providersRejectTamperingWithoutTouchingAdjacentBytes(int length) {
    byte[] plain = random(length);
    byte[] encrypted = encrypt(jdk, plain);
    for (ChunkCipher cipher : List.of(jdk, corretto)) {
      byte[] expected = random(length + 64);
      byte[] target = expected.clone();
      for (int index : new int[] {0, length - 1, encrypted.length - 1}) {
        byte[] tampered = encrypted.clone();
        tampered[index] ^= 1;
        assertFalse(cipher.decrypt(0, ByteBuffer.wrap(tampered), target, OFFSET));
      }
      assertFalse(cipher.decrypt(0, ByteBuffer.wrap(encrypted, 0, 5), target, OFFSET));
      assertFalse(cipher.decrypt(1, ByteBuffer.wrap(encrypted), target, OFFSET));
      assertFalse(cipher.decryptCompressed(0, ByteBuffer.wrap(encrypted), new byte[length]));
      assertTrue(cipher.decrypt(0, ByteBuffer.wrap(encrypted), target, OFFSET));
      System.arraycopy(plain, 0, expected, OFFSET, length);
      assertArrayEquals(expected, target);
    }
  }

  @Test
  void providersEncryptABlockThatTheyJustDecrypted() {
    byte[] plain = random(549);
    byte[] encrypted =
        encrypt(cipher(new AesGcm(new NativeCrypto(Optional::empty, Runnable::run)), JDK), plain);
    for (ChunkCipher cipher : List.of(jdk, corretto)) {
      assertTrue(cipher.decrypt(0, ByteBuffer.wrap(encrypted), new byte[plain.length], 0));
      assertArrayEquals(encrypted, encrypt(cipher, plain));
    }
  }

  private static ChunkCipher cipher(AesGcm aesGcm, String expectedProvider) {
    assertEquals(expectedProvider, provider(aesGcm, NativeCrypto.LOAD_THRESHOLD_BYTES));
    return new ChunkCipher(random(32), new ChunkId(1, 1), new ChunkSalt(1, 1), aesGcm);
  }

  private static String provider(AesGcm aesGcm, int bytes) {
    return aesGcm.cipher(Cipher.ENCRYPT_MODE, bytes).getProvider().getName();
  }

  private static byte[] encrypt(ChunkCipher cipher, byte[] plain) {
    byte[] encrypted = new byte[plain.length + BlockLayout.TAG_BYTES];
    cipher.encrypt(0, ByteBuffer.wrap(plain), encrypted, 0);
    return encrypted;
  }

  private static byte[] encryptInPlace(ChunkCipher cipher, int length) {
    byte[] buffer = random(OFFSET + length + BlockLayout.TAG_BYTES);
    cipher.encryptCompressed(1, ByteBuffer.wrap(buffer, OFFSET, length), buffer, OFFSET);
    return buffer;
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }
}
