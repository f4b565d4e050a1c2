package io.skerry.syncdaemon.desktop;

import io.skerry.client.spi.ControlCharacters;

/// A message on the user's desktop, as plain text. Control characters are replaced, since the text
/// may quote names that other users have chosen.
///
/// @param detail what has happened
/// @param advice what to run next
public record Notification(String title, String detail, String advice) {
  /// Desktops cut off longer texts, which would hide the advice.
  private static final int MAX_DETAIL_CHARACTERS = 160;

  public Notification {
    title = ControlCharacters.replace(title);
    detail = ControlCharacters.replace(detail);
    advice = ControlCharacters.replace(advice);
    if (detail.codePointCount(0, detail.length()) > MAX_DETAIL_CHARACTERS) {
      detail = detail.substring(0, detail.offsetByCodePoints(0, MAX_DETAIL_CHARACTERS - 3)) + "...";
    }
  }

  String body() {
    return detail + "\n" + advice;
  }
}
