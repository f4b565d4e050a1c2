package io.skerry.syncdaemon.desktop;

/// Text in XML, and in the markup of Linux notifications.
final class Markup {
  private Markup() {}

  static String escape(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }
}
