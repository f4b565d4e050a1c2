package io.skerry.cli.permission;

import io.skerry.cli.shell.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A mode argument of `chmod` or `mkdir -m`: octal, or symbolic such as `u+x,go-w,a=rX`.
public final class ModeChange {
  private static final Pattern OCTAL = Pattern.compile("0*[0-7]{1,4}");
  private static final Pattern CLAUSE = Pattern.compile("([ugoa]*)((?:[-+=](?:[rwxXst]*|[ugo]))+)");
  private static final Pattern ACTION = Pattern.compile("([-+=])([rwxXst]+|[ugo]|)");
  private static final int ALL = 07777;
  private static final int USER = 04700;
  private static final int GROUP = 02070;
  private static final int OTHER = 01007;
  private static final int SET_ID = 06000;
  private static final int UMASK = 0022;

  /// One operation and the mode bits that it may affect.
  private record Step(int classes, boolean appliesUmask, char operator, String permissions) {}

  private final List<Step> steps;

  private ModeChange(List<Step> steps) {
    this.steps = List.copyOf(steps);
  }

  /// Parses an octal or symbolic mode.
  ///
  /// @throws CommandException if the text is invalid
  public static ModeChange parse(String text) {
    if (OCTAL.matcher(text).matches()) {
      return new ModeChange(List.of(new Step(ALL, false, '=', text)));
    }
    List<Step> steps = new ArrayList<>();
    for (String clause : text.split(",", -1)) {
      Matcher matcher = CLAUSE.matcher(clause);
      if (!matcher.matches()) {
        throw CommandException.usage("invalid mode: \"" + text + "\" (examples: 640 or u+x,go-w)");
      }
      boolean implicitClass = matcher.group(1).isEmpty();
      int classMask = implicitClass ? ALL : parseClasses(matcher.group(1));
      Matcher action = ACTION.matcher(matcher.group(2));
      while (action.find()) {
        steps.add(new Step(classMask, implicitClass, action.group(1).charAt(0), action.group(2)));
      }
    }
    return new ModeChange(steps);
  }

  private static int parseClasses(String letters) {
    int classMask = 0;
    for (int i = 0; i < letters.length(); i++) {
      classMask |=
          switch (letters.charAt(i)) {
            case 'u' -> USER;
            case 'g' -> GROUP;
            case 'o' -> OTHER;
            default -> ALL;
          };
    }
    return classMask;
  }

  /// Returns the result of applying this change to `mode`.
  public int apply(int mode, boolean directory) {

    int changed = mode;
    for (Step step : steps) {
      int bits = bits(step, changed, directory) & step.classes();
      if (step.appliesUmask()) {
        bits &= ~UMASK;
      }
      changed =
          switch (step.operator()) {
            case '+' -> changed | bits;
            case '-' -> changed & ~bits;
            default -> (changed & ~bitsToClear(step, directory)) | bits;
          };
    }
    return changed;
  }

  /// Returns the bits that `=` clears. As in coreutils, a directory keeps setuid and setgid unless
  /// the clause mentions them or an octal mode has at least five digits.
  private static int bitsToClear(Step step, boolean directory) {
    boolean explicit = step.permissions().matches(".*s.*|[0-7]{5,}");
    return directory && !explicit ? step.classes() & ~SET_ID : step.classes();
  }

  private static int bits(Step step, int mode, boolean directory) {
    if (OCTAL.matcher(step.permissions()).matches()) {
      return Integer.parseInt(step.permissions(), 8);
    }
    int bits = 0;
    for (int i = 0; i < step.permissions().length(); i++) {
      bits |=
          switch (step.permissions().charAt(i)) {
            case 'r' -> 0444;
            case 'w' -> 0222;
            case 'x' -> 0111;
            case 'X' -> directory || (mode & 0111) != 0 ? 0111 : 0;
            case 's' -> 06000;
            case 't' -> 01000;
            case 'u' -> forAllClasses(mode >> 6);
            case 'g' -> forAllClasses(mode >> 3);
            default -> forAllClasses(mode);
          };
    }
    return bits;
  }

  private static int forAllClasses(int triple) {
    return (triple & 7) * 0111;
  }
}
