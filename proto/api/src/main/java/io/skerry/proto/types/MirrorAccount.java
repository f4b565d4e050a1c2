package io.skerry.proto.types;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Names a mirror identity as `ID@NAMESPACE`, so that its certificate binds it to one namespace. No
/// user name has this form. Immutable.
///
/// @param id random hexadecimal digits
public record MirrorAccount(String id, String namespace) {
  private static final String ROLE = Role.MIRROR.label() + '/';
  private static final Pattern FORM =
      Pattern.compile("(?:" + ROLE + ")?([0-9a-f]{12})@([a-z0-9._-]{1,63})");

  /// Parses a [#name] or a [#principal]. Returns empty for any other text.
  public static Optional<MirrorAccount> parse(String text) {
    Matcher match = FORM.matcher(text);
    return match.matches()
        ? Optional.of(new MirrorAccount(match.group(1), match.group(2)))
        : Optional.empty();
  }

  /// Derives the account from the hash of its token's secret.
  public static MirrorAccount of(byte[] tokenHash, String namespace) {
    return new MirrorAccount(HexFormat.of().formatHex(tokenHash, 0, 6), namespace);
  }

  public String name() {
    return id + '@' + namespace;
  }

  /// Returns the form used in links and audit records: `mirror/ID@NAMESPACE`.
  public String principal() {
    return ROLE + name();
  }
}
