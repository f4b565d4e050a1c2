package io.skerry.web;

import java.io.ByteArrayOutputStream;
import java.util.HexFormat;

/// Encodes ASN.1 values by the Distinguished Encoding Rules (X.690), for which the JDK has no
/// public API.
final class Der {
  static final int INTEGER = 0x02;
  static final int BIT_STRING = 0x03;
  static final int OCTET_STRING = 0x04;
  static final int UTF8_STRING = 0x0c;
  static final int UTC_TIME = 0x17;
  static final int GENERALIZED_TIME = 0x18;
  static final int SET = 0x31;

  private Der() {}

  /// Returns a value whose content is the concatenation of `parts`, less than 16 MiB in total.
  static byte[] value(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    ByteArrayOutputStream encoded = new ByteArrayOutputStream();
    encoded.write(tag);
    int length = content.size();
    int lengthBytes = length < 1 << 8 ? 1 : length < 1 << 16 ? 2 : 3;
    if (length >= 0x80) {
      encoded.write(0x80 | lengthBytes);
    }
    for (int i = lengthBytes - 1; i >= 0; i--) {
      encoded.write(length >> (8 * i));
    }
    encoded.writeBytes(content.toByteArray());
    return encoded.toByteArray();
  }

  static byte[] sequence(byte[]... elements) {
    return value(0x30, elements);
  }

  /// Returns an integer from 0 to 127.
  static byte[] integer(int number) {
    return value(INTEGER, new byte[] {(byte) number});
  }

  /// Returns an object identifier, given its encoded content in hexadecimal.
  static byte[] identifier(String hex) {
    return value(0x06, HexFormat.of().parseHex(hex));
  }
}
