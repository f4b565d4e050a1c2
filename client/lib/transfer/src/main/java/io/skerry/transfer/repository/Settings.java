package io.skerry.transfer.repository;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the configuration files of Git and Mercurial; see `git-config(1)` and `hg help config`.
final class Settings {
  /// The keys that name neither a command nor a file to load, as `section.key` or, in any
  /// subsection, `section.*.key`. They include all that creating or cloning a repository writes.
  private static final Pattern GIT_KEYS =
      Pattern.compile(
          "core\\.(repositoryformatversion|filemode|bare|logallrefupdates|ignorecase|symlinks"
              + "|precomposeunicode|autocrlf|safecrlf|eol|longpaths|quotepath|sharedrepository"
              + "|sparsecheckout|sparsecheckoutcone|untrackedcache)"
              + "|extensions\\.(objectformat|refstorage|worktreeconfig|relativeworktrees)"
              + "|remote\\.\\*\\.(url|pushurl|fetch|push|mirror|tagopt|prune|promisor"
              + "|partialclonefilter|gh-resolved)"
              + "|branch\\.\\*\\.(remote|pushremote|merge|rebase|vscode-merge-base)"
              + "|submodule\\.(active|\\*\\.(url|active|branch))|user\\.(name|email)"
              + "|remote\\.pushdefault|pull\\.(rebase|ff)|push\\.(default|autosetupremote)"
              + "|fetch\\.prune|init\\.defaultbranch|gc\\.auto|index\\.(sparse|version)"
              + "|receive\\.denynonfastforwards|lfs\\.(repositoryformatversion|\\*\\.access)");

  private static final Pattern MERCURIAL_KEYS =
      Pattern.compile("paths\\.[\\w-]+(:pushurl)?|ui\\.username");

  /// A location that selects a helper program, or could be taken for an option.
  private static final Pattern UNSAFE_VALUE =
      Pattern.compile("::|^[-!]|://-|@-|^(?!(https?|ssh|git|file)://)[^/]*://");

  // These accept only what both programs read in one way: no quoting and no continued lines.
  private static final Pattern BLANK =
      Pattern.compile("[ \\t]*+([#;][^\\x00-\\x08\\x0a-\\x1f]*+)?");
  private static final Pattern PLAIN_SECTION =
      Pattern.compile("\\[(\\w++)( \"[^\"\\\\\\p{Cntrl}]*+\")?\\][ \\t]*+");
  private static final Pattern PLAIN_ENTRY =
      Pattern.compile("([ \\t]*+)([\\w:-]++)[ \\t]*+=[ \\t]*+([^\"\\\\\\p{Cntrl}]*+)");

  private static final Pattern LINE =
      Pattern.compile("(?s)\\s*+(?:\\[([\\w-]*+)(?:\"[^\"]*+\"|[^\\]])*+\\])?\\s*+(.*)");
  private static final Pattern WORD_SEPARATOR = Pattern.compile("[\\s\"'`;&|!()=<>]+");
  private static final Pattern PROGRAM =
      Pattern.compile("(?i).*(/.*|\\.(sh|py|pl|rb|js|bat|cmd|ps1|exe))");

  /// A path in a setting.
  record Reference(Kind kind, String path) {
    enum Kind {
      /// Further settings, relative to the file that names them.
      INCLUDE,
      /// A file or tree of programs, relative to the working tree.
      TREE,
      /// A word of a command, relative to the working tree.
      FILE
    }
  }

  private Settings() {}

  /// Returns whether a file has only settings that are known to run nothing.
  static boolean isInert(String text, boolean isGit) {
    String section = "";
    for (String line : text.split("\r?\n", -1)) {
      Matcher header = PLAIN_SECTION.matcher(line);
      Matcher entry = PLAIN_ENTRY.matcher(line);
      if (header.matches()) {
        section = header.group(1) + (header.group(2) == null ? "" : ".*");
      } else if (entry.matches()) {
        String key = section + "." + entry.group(2);
        boolean known =
            isGit
                ? GIT_KEYS.matcher(key.toLowerCase(Locale.ROOT)).matches()
                : entry.group(1).isEmpty() && MERCURIAL_KEYS.matcher(key).matches();
        if (!known || UNSAFE_VALUE.matcher(entry.group(3)).find()) {
          return false;
        }
      } else if (!BLANK.matcher(line).matches()) {
        return false;
      }
    }
    return true;
  }

  /// Returns the paths from which the user's own settings may load settings or programs.
  static List<Reference> references(String text) {
    List<Reference> found = new ArrayList<>();
    String section = "";
    for (String line : text.replaceAll("\\\\\r?\n|\\x{FEFF}", "").lines().toList()) {
      Matcher parts = LINE.matcher(line);
      if (!parts.matches() || BLANK.matcher(line).matches()) {
        continue;
      }
      section = parts.group(1) == null ? section : parts.group(1).toLowerCase(Locale.ROOT);
      String[] entry = parts.group(2).split("=", 2);
      if (line.startsWith("%include")) {
        found.add(new Reference(Reference.Kind.INCLUDE, line.replace("%include", "").strip()));
      } else {
        String key = entry.length == 2 ? entry[0].strip().toLowerCase(Locale.ROOT) : "";
        found.addAll(references(section, key, entry[entry.length - 1]));
      }
    }
    return found;
  }

  private static List<Reference> references(String section, String key, String value) {
    String path = value.replaceFirst("\\s[#;][^\"]*$", "").replace("\"", "").strip();
    if (section.startsWith("include") && key.equals("path")) {
      return List.of(new Reference(Reference.Kind.INCLUDE, path));
    } else if (key.equals("hookspath")
        || key.equals("templatedir")
        || (section.equals("extensions") && path.matches(".*[/\\\\.].*"))) {
      return path.isEmpty() ? List.of() : List.of(new Reference(Reference.Kind.TREE, path));
    } else if (section.matches("remote|branch|paths|safe")
        || key.matches(".*(file|template|url|worktree)|ignore.*")) {
      return List.of(); // These name data.
    }
    return WORD_SEPARATOR
        .splitAsStream(value)
        .map(word -> word.replaceFirst("^python:(.*):\\w+$", "$1"))
        .filter(PROGRAM.asMatchPredicate())
        .map(word -> new Reference(Reference.Kind.FILE, word))
        .toList();
  }
}
