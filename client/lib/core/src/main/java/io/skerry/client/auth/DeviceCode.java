package io.skerry.client.auth;

import io.skerry.proto.types.Sha256;
import java.util.Locale;

/// The code that `skerry login` shows, and that a user enters in the shared console.
public final class DeviceCode {
  /// The console's endpoint that a device polls, with the parameter `secret`.
  public static final String POLL_PATH = "/api/device/poll";

  /// Crockford's base 32, which has no letters that resemble digits.
  private static final String ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

  /// The number of characters in a normalized code.
  public static final int LENGTH = 12;

  private static final int GROUP_LENGTH = 4;

  private DeviceCode() {}

  /// Returns the code for a device's random secret, such as `7K2M-X09Q-4TDB`.
  public static String of(String secret) {
    byte[] hash = Sha256.of(secret);
    StringBuilder code = new StringBuilder();
    for (int i = 0; i < LENGTH; i++) {
      code.append(i > 0 && i % GROUP_LENGTH == 0 ? "-" : "");
      code.append(ALPHABET.charAt(Math.floorMod(hash[i], ALPHABET.length())));
    }
    return code.toString();
  }

  /// Removes separators, and corrects letters that were typed for digits.
  public static String normalize(String code) {
    return code.toUpperCase(Locale.ROOT)
        .replaceAll("[-\\s]", "")
        .replace('O', '0')
        .replaceAll("[IL]", "1");
  }
}
