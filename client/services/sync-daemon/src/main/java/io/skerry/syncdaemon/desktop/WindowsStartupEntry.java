package io.skerry.syncdaemon.desktop;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// A value in the user's `Run` key, which Windows lists among the startup apps. It runs
/// [Supervisor] with `javaw`, because a batch file would open a console window. The arguments are
/// in a file, since the value is limited to 260 characters.
record WindowsStartupEntry(DaemonLaunch launch) implements Autostart {
  private static final String KEY =
      "HKEY_CURRENT_USER\\Software\\Microsoft\\Windows\\CurrentVersion\\Run";

  private String name() {
    return launch.name("Skerry");
  }

  private Path argumentFile() {
    return launch.directory().resolve(Supervisor.ARGUMENT_FILE);
  }

  @Override
  public String description() {
    return "the startup app " + name();
  }

  @Override
  public String log() {
    return launch.log().toString();
  }

  @Override
  public boolean enable() throws IOException {
    Programs programs = new Programs(launch.user());
    Path javaw = launch.javaHome().resolve("bin").resolve("javaw.exe");
    writeArguments();
    String arguments = "@" + argumentFile();
    if (!register(programs, '"' + javaw.toString() + "\" \"" + arguments + '"')) {
      Files.delete(argumentFile());
      return false;
    }
    DaemonLaunch.start(programs.process(javaw, arguments), launch.log());
    return true;
  }

  private void writeArguments() throws IOException {
    Path launcher = launch.launcher();
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-Xmx16m",
                "-Xint",
                "-XX:+UseSerialGC",
                // Quotes the launcher's path for cmd, also if it contains a character such as &.
                "-Djdk.lang.Process.allowAmbiguousCommands=false",
                "-cp",
                launch.distribution().orElseThrow().resolve("lib/cli") + File.separator + "*",
                Supervisor.class.getName(),
                Supervisor.encode(launch.directory().toString()),
                Supervisor.encode(launcher.toString())));
    launch.storedVariables().forEach((k, v) -> arguments.add(Supervisor.encode(k + "=" + v)));
    String text = arguments.stream().map(it -> quote(it) + "\n").collect(Collectors.joining());
    // The Java launcher reads the file in the system's code page.
    Charset codePage = Charset.forName(System.getProperty("native.encoding"));
    DurableFiles.replace(argumentFile(), text.getBytes(codePage), FileProtection.PRIVATE);
  }

  /// Imports a file, because quotation marks do not reliably survive as arguments of `reg add`.
  private boolean register(Programs programs, String command) throws IOException {
    Path file = launch.directory().resolve("startup.reg");
    String text =
        "\uFEFFWindows Registry Editor Version 5.00\r\n\r\n[%s]\r\n%s=%s\r\n"
            .formatted(KEY, quote(name()), quote(command));
    try {
      Files.writeString(file, text, StandardCharsets.UTF_16LE);
      return programs.run("reg.exe", "import", file.toString()).isPresent();
    } finally {
      Files.deleteIfExists(file);
    }
  }

  /// Argument files and registry files have the same syntax for strings.
  private static String quote(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  @Override
  public boolean disable() throws IOException {
    Files.deleteIfExists(argumentFile());
    return new Programs(launch.user())
        .run("reg.exe", "delete", KEY, "/v", name(), "/f")
        .isPresent();
  }
}
