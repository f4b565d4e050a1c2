package io.skerry.syncdaemon.desktop;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A launchd agent in the user's graphical session on macOS. See `launchd.plist(5)`.
record LaunchAgent(DaemonLaunch launch) implements Autostart {
  private String label() {
    return launch.name("io.skerry.sync");
  }

  private Path directory() {
    return launch.user().home().resolve("Library/LaunchAgents");
  }

  private Path file() {
    return directory().resolve(label() + ".plist");
  }

  @Override
  public String description() {
    return "the launchd agent " + label();
  }

  @Override
  public String log() {
    return launch.log().toString();
  }

  @Override
  public boolean enable() throws IOException {
    String plist = plist();
    String domain = domain();
    launchctl("bootout", domain + "/" + label()); // it stays loaded after a normal exit
    launchctl("enable", domain + "/" + label());
    Files.createDirectories(directory());
    DurableFiles.replace(file(), plist, FileProtection.READABLE);
    if (launchctl("bootstrap", domain, file().toString())) {
      return true;
    }
    Files.delete(file()); // there is no graphical session, as over SSH
    return false;
  }

  @Override
  public boolean disable() throws IOException {
    boolean existed = Files.deleteIfExists(file());
    launchctl("bootout", domain() + "/" + label());
    return existed;
  }

  private String plist() throws IOException {
    StringBuilder variables = new StringBuilder();
    launch
        .storedVariables()
        .forEach((name, value) ->
            variables.append(
                "<key>%s</key><string>%s</string>".formatted(name, Markup.escape(value))));
    return """
    <?xml version="1.0" encoding="UTF-8"?>
    <plist version="1.0">
    <dict>
      <key>Label</key><string>%s</string>
      <key>ProgramArguments</key>
      <array><string>%s</string><string>sync</string><string>daemon</string></array>
      <key>EnvironmentVariables</key><dict>%s</dict>
      <key>StandardErrorPath</key><string>%s</string>
      <key>RunAtLoad</key><true/>
      <key>KeepAlive</key><dict><key>SuccessfulExit</key><false/></dict>
    </dict>
    </plist>
    """
        .formatted(
            label(), Markup.escape(launch.launcher().toString()), variables, Markup.escape(log()));
  }

  private String domain() {
    return "gui/" + new Programs(launch.user()).run("id", "-u").orElse("");
  }

  private boolean launchctl(String... arguments) {
    return new Programs(launch.user()).run("launchctl", arguments).isPresent();
  }
}
