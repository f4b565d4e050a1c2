package io.skerry.metadata.rules.version;

import io.skerry.proto.types.Name;
import java.util.regex.Pattern;

/// Recognizes the names that programs use while they save a file by renaming.
final class EditorNames {
  private static final Pattern TEMPORARY =
      Pattern.compile(
          String.join(
              "|",
              ".*~",
              ".*\\.(tmp|TMP|crswap|kate-swp)",
              "\\..*\\.sw[a-px]", // Vim
              "#.*#", // Emacs
              "~\\$.*", // Microsoft Office
              "\\.~lock\\..*#", // LibreOffice
              "\\.goutputstream-.*", // GNOME
              ".*___jb_(tmp|old)___")); // JetBrains

  private static final Pattern BACKUP = Pattern.compile("(?i)(.*\\W)?(bak|backup|old|orig|save)");

  private EditorNames() {}

  /// Returns whether files with this name get no versions.
  static boolean isTemporary(Name name) {
    return TEMPORARY.matcher(name.value()).matches();
  }

  /// Returns whether `name` suggests an earlier copy of `original`.
  static boolean isBackupOf(Name name, Name original) {
    return isTemporary(name)
        || BACKUP.matcher(name.value()).matches()
        || (!name.equals(original) && name.value().contains(original.value()));
  }

  /// Returns whether `name` is `original` with a suffix, such as `a.txt.new` or `.a.txt.X1b2`.
  static boolean isDraftOf(Name name, Name original) {
    return name.value().startsWith(original + ".") || name.value().startsWith("." + original + ".");
  }
}
