package io.skerry.cli.support;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Removes credentials from text. Skerry logs none, so this guards against mistakes and against the
/// output of other software. JSON stays valid. Thread-safe.
final class Redactor {
  private static final String MASK = "[redacted]";
  private static final Pattern SECRET_VARIABLE =
      Pattern.compile("(?i).*(TOKEN|SECRET|PASSWORD|_KEY|CREDENTIALS?)");

  /// Shorter values would match ordinary text.
  private static final int MIN_SECRET_LENGTH = 8;

  /// The first group of each pattern is kept.
  private static final List<Pattern> PATTERNS =
      Stream.of(
              "(?s)()-----BEGIN [A-Z ]*PRIVATE KEY-----[^\"]{0,16384}?-----END [A-Z ]*-----",
              // A line of a key whose first or last line is missing.
              "(?m)(^|\\]: |\\\\n)[A-Za-z0-9+/]{24,64}={0,2}(?=$|\\\\n)",
              "(skerry-master-key-v\\d:)[\\w+/=]+",
              "(sk[ajm]\\d\\.)[^\\s\"\\\\]{16,}",
              // Vault and OpenBao tokens.
              "(hv[sbr]\\.|(?<![\\w.])[sbr]\\.)[\\w.-]{24,}",
              "(?i)((?:token|password|secret)(?:=|\": ?\")|X-Vault-Token: |Bearer )[^\\s\"\\\\&]+",
              "(?i)(secret_?access_?key(?: ?= ?|\": ?\"))[^\\s\"\\\\&]+",
              "(://[^\\s/:@\"]+:)[^\\s/@\"]+(?=@)")
          .map(Pattern::compile)
          .toList();

  private final List<String> values;

  /// @param environment the values of variables named like secrets are removed too
  Redactor(Map<String, String> environment) {
    values =
        environment.entrySet().stream()
            .filter(it -> SECRET_VARIABLE.matcher(it.getKey()).matches())
            .map(Map.Entry::getValue)
            .filter(it -> it.length() >= MIN_SECRET_LENGTH)
            .toList();
  }

  String redact(String text) {
    String result = text;
    for (String value : values) {
      result = result.replace(value, MASK);
    }
    for (Pattern pattern : PATTERNS) {
      result = pattern.matcher(result).replaceAll("$1" + MASK);
    }
    return result;
  }
}
