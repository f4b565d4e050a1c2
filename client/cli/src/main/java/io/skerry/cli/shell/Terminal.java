package io.skerry.cli.shell;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/// Where a command writes: data on standard output, everything else on standard error. Text is
/// UTF-8 whatever the locale says, because names are.
public final class Terminal {
  private static final int BUFFER_BYTES = 64 * 1024;

  private final PrintStream out;
  private final PrintStream err;
  private final boolean interactive;

  public Terminal(OutputStream out, OutputStream err, boolean interactive) {
    this.out = new PrintStream(out, false, StandardCharsets.UTF_8);
    this.err = new PrintStream(err, true, StandardCharsets.UTF_8);
    this.interactive = interactive;
  }

  /// The one of this process. Whether a person is watching is found out by the launcher, cheaper
  /// than here.
  public static Terminal ofProcess() {
    return new Terminal(
        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), BUFFER_BYTES),
        new FileOutputStream(FileDescriptor.err),
        Boolean.getBoolean("skerry.terminal"));
  }

  /// One line of data.
  public void line(String text) {
    out.print(shown(text));
    out.print('\n');
  }

  /// Text as it may be written. Names are chosen by others, and their control characters would be
  /// orders to a terminal; programs get them as they are.
  public String shown(String text) {
    return interactive ? harmless(text) : text;
  }

  private static String harmless(String text) {
    char[] signs = text.toCharArray();
    for (int i = 0; i < signs.length; i++) {
      if (Character.isISOControl(signs[i]) && signs[i] != '\n' && signs[i] != '\t') {
        signs[i] = '?';
      }
    }
    return new String(signs);
  }

  /// One line that should be seen at once, such as a step of a longer job.
  public void step(String text) {
    line(text);
    flush();
  }

  /// For bytes and unterminated text.
  public PrintStream out() {
    return out;
  }

  /// One line about something that went wrong, in the form `skerry: what`.
  public void error(String text) {
    flush();
    err.print("skerry: " + harmless(text.replace('\n', ' ').replace('\r', ' ')) + '\n');
    err.flush();
  }

  /// One line of progress that is not data.
  public void note(String text) {
    flush();
    err.print(harmless(text) + '\n');
    err.flush();
  }

  public void flush() {
    out.flush();
  }

  /// True when data could not be written, for instance because the reader of a pipe has gone.
  public boolean broken() {
    return out.checkError();
  }

  /// Whether a person is watching.
  public boolean interactive() {
    return interactive;
  }
}
