package io.skerry.syncdaemon.desktop;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.proto.files.Subprocess;
import java.time.Duration;
import java.util.Optional;

/// Shows notifications through the system's own program. The text is always passed as data, never
/// as part of a script. Thread-safe.
public record DesktopNotifier(ProcessEnvironment user) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// Windows shows only the toasts of registered applications, so this uses PowerShell's own ID.
  private static final String TOAST =
      """
      $ErrorActionPreference = 'Stop'
      $api = [Windows.UI.Notifications.ToastNotificationManager,
        Windows.UI.Notifications, ContentType = WindowsRuntime]
      $xml = $api::GetTemplateContent([Windows.UI.Notifications.ToastTemplateType]::ToastText02)
      $texts = $xml.GetElementsByTagName('text')
      $null = $texts.Item(0).AppendChild($xml.CreateTextNode($env:SKERRY_TITLE))
      $null = $texts.Item(1).AppendChild($xml.CreateTextNode($env:SKERRY_BODY))
      $id = '{1AC14E77-02E7-4E5D-B744-2EB1AE5198B7}\\WindowsPowerShell\\v1.0\\powershell.exe'
      $api::CreateToastNotifier($id).Show([Windows.UI.Notifications.ToastNotification]::new($xml))
      """
          .replaceAll("\n +", " ")
          .replace("\n", "; ");

  /// Shows a notification. Blocks for up to 30 seconds.
  ///
  /// @return false if there is no desktop, or its notifier fails
  public boolean show(Notification notification) {
    String title = notification.title();
    String body = notification.body();
    Optional<ProcessBuilder> program =
        switch (user.system()) {
          case LINUX, OTHER -> notifySend(title, body).or(() -> gdbus(title, body));
          case MACOS -> osascript(title, body);
          case WINDOWS -> powershell(title, body);
        };
    return program.flatMap(it -> Subprocess.output(it, TIMEOUT)).isPresent();
  }

  /// It interprets backslashes in the body, which could then spell markup.
  private Optional<ProcessBuilder> notifySend(String title, String body) {
    String escaped = Markup.escape(body).replace("\\", "\\\\");
    return program("notify-send", "--app-name=Skerry", "--", title, escaped);
  }

  private Optional<ProcessBuilder> gdbus(String title, String body) {
    return program(
        "gdbus",
        "call",
        "--session",
        "--dest=org.freedesktop.Notifications",
        "--object-path=/org/freedesktop/Notifications",
        "--method=org.freedesktop.Notifications.Notify",
        "'Skerry'",
        "uint32 0",
        "''",
        variant(title),
        variant(Markup.escape(body)),
        "@as []",
        "@a{sv} {}",
        "int32 -1");
  }

  /// Returns a string in the text format of GVariant.
  private static String variant(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'").replace("\n", "\\n") + "'";
  }

  private Optional<ProcessBuilder> osascript(String title, String body) {
    return program(
        "osascript",
        "-e",
        "on run argv",
        "-e",
        "display notification (item 2 of argv) with title (item 1 of argv)",
        "-e",
        "end run",
        "--",
        title,
        body);
  }

  /// PowerShell would evaluate further arguments as code.
  private Optional<ProcessBuilder> powershell(String title, String body) {
    return new DesktopNotifier(user.with("SKERRY_TITLE", title).with("SKERRY_BODY", body))
        .program("powershell.exe", "-NoProfile", "-NonInteractive", "-Command", TOAST);
  }

  private Optional<ProcessBuilder> program(String name, String... arguments) {
    Programs programs = new Programs(user);
    return programs.find(name).map(file -> programs.process(file, arguments));
  }
}
