package io.skerry.cli.console;

import io.skerry.cli.shell.Terminal;
import io.skerry.console.http.Sessions;
import io.skerry.json.Json;

/// Prints a one-time link to a console.
final class SignInOutput {
  private record Result(String url) {}

  private SignInOutput() {}

  /// On a terminal, the secret is a code apart from the URL. A click on a link passes it to the
  /// browser on a command line, where other users of the machine could read it and use it first.
  static void print(Terminal terminal, String link, boolean json) {
    String validity = "It works once, within " + Sessions.LOGIN_LIFETIME.toMinutes() + " minutes.";
    if (json) {
      terminal.line(Json.text(new Result(link)));
    } else if (terminal.isInteractive()) {
      terminal.line(
          "Open " + link.substring(0, link.indexOf('#')) + " and paste this code. " + validity);
      terminal.line(link.substring(link.indexOf('=') + 1));
    } else {
      terminal.note("Paste this link into a browser to sign in. " + validity);
      terminal.line(link);
    }
    terminal.flush();
  }
}
