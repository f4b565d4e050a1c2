package io.skerry.metadata.oidc;

import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads groups and a user name from a person's claims.
final class Claims {
  private static final int MAX_NAME_LENGTH = 32;

  private Claims() {}

  /// Returns the strings of a claim, or empty if it is absent. A name with dots that is not itself
  /// a claim selects a nested one, such as `realm_access.roles`.
  static Optional<List<String>> values(Map<?, ?> claims, String name) {
    int dot = name.indexOf('.');
    return switch (claims.get(name)) {
      case String one -> Optional.of(List.of(one));
      case List<?> many ->
          Optional.of(
              many.stream()
                  .filter(String.class::isInstance)
                  .map(Object::toString)
                  .distinct()
                  .toList());
      case null, default ->
          dot > 0 && claims.get(name.substring(0, dot)) instanceof Map<?, ?> nested
              ? values(nested, name.substring(dot + 1))
              : Optional.empty();
    };
  }

  /// Derives a valid account name: `Zoë.Smith@example.com` becomes `zoe.smith`.
  static String userName(Map<String, Object> claims) {
    return Stream.of("preferred_username", "email", "name")
        .flatMap(claim -> values(claims, claim).stream().flatMap(List::stream))
        .map(Claims::simplify)
        .filter(name -> !name.isEmpty())
        .findFirst()
        .orElse("user");
  }

  private static String simplify(String text) {
    String name =
        Normalizer.normalize(text, Normalizer.Form.NFKD)
            .toLowerCase(Locale.ROOT)
            .replaceAll("(?s)@.*|\\p{M}", "")
            .replaceAll("[^a-z0-9_.]+", "-")
            .replaceAll("^[-.]+|[-.]+$", "")
            .replaceFirst("^(?=\\d)", "u");
    return name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
  }
}
