package io.skerry.proto.content;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContentKindTest {
  private final Random random = new Random(1);

  private static ContentKind kind(byte[] bytes) {
    return ContentKind.of(bytes, 0, bytes.length);
  }

  private byte[] noiseAfter(String header, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    System.arraycopy(header.getBytes(ISO_8859_1), 0, bytes, 0, header.length());
    return bytes;
  }

  @ParameterizedTest
  @ValueSource(ints = {32, 64, 128, 4_096})
  void ciphertextIsNeverPlainAndRarelyUnclear(int length) {
    int encrypted = 0;
    for (int i = 0; i < 10_000; i++) {
      ContentKind kind = kind(noiseAfter("", length));
      assertNotEquals(ContentKind.PLAIN, kind);
      encrypted += kind == ContentKind.ENCRYPTED ? 1 : 0;
    }
    assertTrue(encrypted > 9_900, encrypted + " of 10,000");
  }

  @Test
  void theOutputOfEncryptionToolsIsCiphertext() {
    for (String header :
        List.of("Salted__", "WANACRY!\0\1\0\0", "\214\r\4\t\3\2", "age-encryption.org/v1\n")) {
      assertEquals(ContentKind.ENCRYPTED, kind(noiseAfter(header, 500)), header);
    }
    byte[] fernet = Base64.getUrlEncoder().encode(noiseAfter("\200\0\0\0\0", 500));
    assertEquals(ContentKind.ENCRYPTED, kind(fernet));
  }

  @Test
  void compressedFormatsArePlain() {
    for (String header :
        List.of("PK\3\4", "%PDF-", "\377\330\377\340", "\37\213\10", "\0\0\0\30ftypheic")) {
      assertEquals(ContentKind.PLAIN, kind(noiseAfter(header, 500)), header);
    }
    assertEquals(ContentKind.UNCLEAR, kind(noiseAfter("x\1", 500)), "a Git object");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16LE", "Shift_JIS", "GBK"})
  void textIsPlain(String encoding) {
    for (String text :
        List.of(
            "The quick brown fox jumps over the lazy dog, and runs away.",
            "Съешь же ещё этих мягких французских булок, да выпей чаю.",
            "吾輩は猫である。名前はまだ無い。どこで生れたかとんと見当がつかぬ。何でも薄暗いじめじめした所で泣いていた事だけは記憶している。")) {
      assertEquals(ContentKind.PLAIN, kind(text.getBytes(Charset.forName(encoding))), text);
    }
  }

  @Test
  void encodedAndTinyDataIsNoCiphertext() {
    assertEquals(ContentKind.PLAIN, kind(Base64.getEncoder().encode(noiseAfter("", 500))));
    assertEquals(ContentKind.PLAIN, kind(new byte[0]));
    assertEquals(ContentKind.PLAIN, kind(new byte[4_096]));
    assertEquals(ContentKind.UNCLEAR, kind("héé".getBytes(UTF_8)));
  }

  @Test
  void onlyTheStartOfTheGivenRangeCounts() {
    byte[] bytes = new byte[1_000];
    System.arraycopy(noiseAfter("", 128), 0, bytes, 100, 128);
    assertEquals(ContentKind.ENCRYPTED, ContentKind.of(bytes, 100, 900));
    assertEquals(ContentKind.PLAIN, kind(bytes));
  }

  /// Rewriting files of one format must not look like an attack, wherever that format falls.
  @Test
  void noFormatIsBothPlainAndEncrypted() {
    for (int zeros = 0; zeros < 20; zeros++) {
      Set<ContentKind> kinds = EnumSet.noneOf(ContentKind.class);
      for (int i = 0; i < 300; i++) {
        byte[] bytes = noiseAfter("", 128);
        Arrays.fill(bytes, 0, zeros, (byte) 0);
        kinds.add(kind(bytes));
      }
      assertNotEquals(EnumSet.allOf(ContentKind.class), kinds, zeros + " zeros");
    }
    for (int i = 0; i < 1_000; i++) {
      ByteBuffer weights = ByteBuffer.allocate(128);
      while (weights.hasRemaining()) {
        weights.putFloat((float) random.nextGaussian());
      }
      assertNotEquals(ContentKind.ENCRYPTED, kind(weights.array()));
    }
  }
}
