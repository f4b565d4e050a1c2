package io.skerry.metadata.rules.cluster;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.state.RejectedException;
import java.util.regex.Pattern;

/// Validates the names of users, user groups, nodes and namespaces.
public final class AccountName {
  private static final Pattern ACCOUNT = Pattern.compile("[a-z_][a-z0-9_.-]{0,31}");
  private static final Pattern NAMESPACE = Pattern.compile("[a-z0-9][a-z0-9._-]{0,62}");

  private AccountName() {}

  /// Rejects an invalid user, user group or node name.
  public static void requireAccount(String name) throws RejectedException {
    require(
        ACCOUNT, name, "use at most 32 characters from a-z 0-9 _ . -, starting with a letter or _");
  }

  /// Rejects an invalid namespace name.
  public static void requireNamespace(String name) throws RejectedException {
    require(
        NAMESPACE,
        name,
        "use at most 63 characters from a-z 0-9 . _ -, starting with a letter or digit");
  }

  private static void require(Pattern pattern, String name, String rule) throws RejectedException {
    if (!pattern.matcher(name).matches()) {
      throw invalid("\"" + sanitize(name) + "\" is not a valid name: " + rule);
    }
  }

  private static String sanitize(String name) {
    String printable = name.replaceAll("\\p{Cntrl}", "?");
    return printable.length() <= 64 ? printable : printable.substring(0, 64) + "...";
  }
}
