package io.skerry.metadata.rules.version;

import io.skerry.proto.types.Name;
import java.util.regex.Pattern;

/// Recognizes the names that programs use while they save a file by renaming.
public final class EditorNames {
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

  /// The names that `mkstemp` and its relatives generate in sed, Perl, Python, Go, Rust and Excel.
  private static final Pattern GENERATED =
      Pattern.compile(
          "(sed|XX)\\w{6}|\\.?(tmp[._-]?\\w{6,}|temp[._-]?\\d{6,})(\\.\\w+)?|[0-9A-F]{8}");

  /// Java puts a random 64-bit number between a prefix and a suffix of the program's choice.
  private static final Pattern NUMBERED = Pattern.compile("\\d{15}");

  /// What programs append to a file's own name while they write its next content.
  private static final Pattern DRAFT_SUFFIX =
      Pattern.compile("[._-]?(new|part|partial|lock|te?mp.*)|\\.?\\d{6,}");

  private EditorNames() {}

  /// Returns whether renaming `name` to `original` is how a program saves `original`. Stricter than
  /// [#isDraftOf], because a mistake would publish another file.
  public static boolean isSaveOf(Name name, Name original) {
    String text = name.value();
    return isTemporary(name)
        || GENERATED.matcher(text).matches()
        || (text.startsWith("." + original) && text.length() > original.value().length() + 1)
        || (text.startsWith(original.value())
            && DRAFT_SUFFIX.matcher(text.substring(original.value().length())).matches());
  }

  /// Returns whether a file that was created owner-only under this name is a temporary file. The
  /// name alone could be that of a photo.
  public static boolean isNumberedDraft(Name name) {
    return NUMBERED.matcher(name.value()).find();
  }

  /// Returns whether files with this name get no versions.
  public static boolean isTemporary(Name name) {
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
