package io.skerry.cli.shell;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a command that, with its subcommands, runs only on Linux. Its help says so, and on other
/// systems it fails before its arguments are examined.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface NeedsLinux {
  /// What to do instead, as the end of the error message.
  String value() default "run it on a Linux machine";
}
