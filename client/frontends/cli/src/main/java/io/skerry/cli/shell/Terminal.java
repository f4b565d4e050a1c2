package io.skerry.cli.shell;

import io.skerry.client.spi.ControlCharacters;
import io.skerry.json.Json;
import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.OperatingSystem;
import java.io.BufferedOutputStream;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Command output: data goes to standard output and diagnostics to standard error. Always uses
/// UTF-8, the encoding of file names, regardless of the locale.
public final class Terminal {
  private static final int BUFFER_BYTES = 64 * 1024;

  private final PrintStream out;
  private final PrintStream err;
  private final Set<Stream> ttys;
  private volatile Optional<IOException> outputFailure = Optional.empty();

  /// A standard stream, in the order of the file descriptors.
  public enum Stream {
    IN,
    OUT,
    ERR
  }

  /// @param interactive whether both output streams are TTYs
  public Terminal(OutputStream out, OutputStream err, boolean interactive) {
    this(out, err, interactive ? Set.of(Stream.OUT, Stream.ERR) : Set.of());
  }

  /// @param ttys the streams that are connected to a TTY
  public Terminal(OutputStream out, OutputStream err, Set<Stream> ttys) {
    this.out = new PrintStream(new FailureRecorder(out), false, StandardCharsets.UTF_8);
    this.err = new PrintStream(err, true, StandardCharsets.UTF_8);
    this.ttys = Set.copyOf(ttys);
  }

  /// Returns the terminal of this process. The launcher script lists the descriptors that are TTYs,
  /// which is cheaper there.
  public static Terminal ofProcess() {
    String descriptors = System.getProperty("skerry.ttys", "");
    Set<Stream> ttys = EnumSet.noneOf(Stream.class);
    for (int i = 0; i < descriptors.length(); i++) {
      ttys.add(Stream.values()[descriptors.charAt(i) - '0']);
    }
    if (OperatingSystem.current() == OperatingSystem.WINDOWS) {
      Arrays.stream(Stream.values()).filter(WindowsProcess::isConsole).forEach(ttys::add);
    }
    return new Terminal(
        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), BUFFER_BYTES),
        new FileOutputStream(FileDescriptor.err),
        ttys);
  }

  /// Prints one line to standard output. See [#sanitize].
  public void line(String text) {
    out.print(sanitize(text));
    out.print('\n');
  }

  /// Prints one line of tab-separated fields to standard output.
  public void fields(String... fields) {
    out.print(String.join("\t", Arrays.stream(fields).map(this::sanitize).toList()));
    out.print('\n');
  }

  /// Prints a value to standard output as one line of [Json].
  public void json(Object value) {
    line(Json.text(value));
  }

  /// Replaces control characters if standard output is a TTY, so that an untrusted name can neither
  /// send escape sequences nor forge a line. Piped output is unchanged.
  public String sanitize(String text) {
    return ttys.contains(Stream.OUT) ? ControlCharacters.replace(text) : text;
  }

  /// Prints a line to standard output and flushes it.
  public void step(String text) {
    line(text);
    flush();
  }

  /// Returns the raw standard output stream.
  public PrintStream out() {
    return out;
  }

  /// Prints `skerry: text` to standard error as a single line.
  public void error(String text) {
    flush();
    err.print(
        "skerry: " + ControlCharacters.replace(text.replace('\n', ' ').replace('\r', ' ')) + '\n');
    err.flush();
  }

  /// Prints `skerry: warning: text` to standard error for each text.
  public void warn(List<String> texts) {
    texts.forEach(it -> error("warning: " + it));
  }

  /// Prints an informational line to standard error.
  public void note(String text) {
    flush();
    err.print(ControlCharacters.replace(text) + '\n');
    err.flush();
  }

  /// Prints a stack trace to standard error. Its messages may quote names.
  public void stackTrace(Throwable failure) {
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    trace.toString().lines().forEach(line -> note(line.replace("\t", "    ")));
  }

  /// Prints a sentence and asks whether to continue.
  ///
  /// @throws CommandException unless the user agrees
  public void confirm(String sentence) throws IOException {
    confirm(sentence + " Continue? [y/N]", answer -> answer.matches("(?i)y|yes"));
  }

  /// Asks a question whose default answer is yes. Returns false without asking unless all standard
  /// streams are TTYs.
  public boolean offer(String question) throws IOException {
    if (!isInteractive() || !ttys.contains(Stream.IN)) {
      return false;
    }
    note(question + " [Y/n]");
    return readLine().filter(answer -> answer.strip().matches("(?i)|y|yes")).isPresent();
  }

  void confirm(String prompt, Predicate<String> agrees) throws IOException {
    note(prompt);
    if (readLine().map(String::strip).filter(agrees).isEmpty()) {
      throw CommandException.of("cancelled; nothing was changed");
    }
  }

  /// Asks twice for a new password without echoing it, or reads a line if standard input is no TTY.
  ///
  /// @throws CommandException if it is empty, or the answers differ
  public String readPassword(String prompt) throws IOException {
    String password;
    if (ttys.contains(Stream.IN)) {
      password = readHidden(prompt);
      if (!password.equals(readHidden("Repeat it"))) {
        throw CommandException.of("the passwords differ");
      }
    } else {
      password = readLine().orElse("");
    }
    if (password.isEmpty()) {
      throw CommandException.of("the password is empty");
    }
    return password;
  }

  /// Prefers stty, because `System.console()` is unavailable when standard output is redirected, as
  /// in `$(...)`.
  @SuppressWarnings("SystemConsoleNull") // it can be null again since JDK 25
  private String readHidden(String prompt) throws IOException {
    Console console = System.console();
    if (OperatingSystem.current() == OperatingSystem.WINDOWS && console != null) {
      return new String(
          Objects.requireNonNullElse(console.readPassword("%s: ", prompt), new char[0]));
    }
    Thread restore = new Thread(() -> stty("echo"));
    Runtime.getRuntime().addShutdownHook(restore);
    try {
      stty("-echo");
      err.print(prompt + ": ");
      err.flush();
      return readLine().orElse("");
    } finally {
      stty("echo");
      Runtime.getRuntime().removeShutdownHook(restore);
      note("");
    }
  }

  private static void stty(String setting) {
    try {
      new ProcessBuilder("stty", setting).inheritIO().start().onExit().join();
    } catch (IOException e) {
      throw CommandException.of("cannot hide the password; pass it on standard input instead");
    }
  }

  /// Returns the first line of standard input that is not blank, or the empty string.
  public static String readFirstLine() throws IOException {
    Optional<String> line;
    do {
      line = readLine().map(String::strip);
    } while (line.filter(String::isEmpty).isPresent());
    return line.orElse("");
  }

  private static Optional<String> readLine() throws IOException {
    return SavedText.readLine(System.in, "standard input");
  }

  public void flush() {
    out.flush();
  }

  /// Returns whether writing to standard output has failed, for example on a broken pipe.
  public boolean hasOutputError() {
    return out.checkError();
  }

  /// Returns why writing to standard output failed. Unlike [#hasOutputError], does not flush.
  public Optional<IOException> outputFailure() {
    return outputFailure;
  }

  /// Returns whether a stream is a TTY.
  public boolean isTty(Stream stream) {
    return ttys.contains(stream);
  }

  /// Returns whether both output streams are TTYs.
  public boolean isInteractive() {
    return ttys.contains(Stream.OUT) && ttys.contains(Stream.ERR);
  }

  /// Records the exceptions that [PrintStream] discards.
  private final class FailureRecorder extends OutputStream {
    private final OutputStream target;

    FailureRecorder(OutputStream target) {
      this.target = target;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      try {
        target.write(bytes, offset, length);
      } catch (IOException e) {
        outputFailure = Optional.of(e);
        throw e;
      }
    }

    @Override
    public void flush() throws IOException {
      try {
        target.flush();
      } catch (IOException e) {
        outputFailure = Optional.of(e);
        throw e;
      }
    }
  }
}
