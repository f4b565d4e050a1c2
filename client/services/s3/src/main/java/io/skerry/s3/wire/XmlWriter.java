package io.skerry.s3.wire;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Deque;

/// Builds an XML document. Not thread-safe.
public final class XmlWriter {
  private final StringBuilder text = new StringBuilder(256);
  private final Deque<String> open = new ArrayDeque<>();

  private XmlWriter() {}

  /// Starts a document in the S3 namespace.
  public static XmlWriter document(String root) {
    return new XmlWriter().start(root, "xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"");
  }

  /// Starts a document in the namespace of the Security Token Service.
  public static XmlWriter stsDocument(String root) {
    return new XmlWriter().start(root, "xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\"");
  }

  static XmlWriter withoutNamespace(String root) {
    return new XmlWriter().start(root);
  }

  public XmlWriter start(String name) {
    text.append('<').append(name).append('>');
    open.push(name);
    return this;
  }

  /// Starts an element with attributes, which are not escaped.
  public XmlWriter start(String name, String attributes) {
    text.append('<').append(name).append(' ').append(attributes).append('>');
    open.push(name);
    return this;
  }

  public XmlWriter end() {
    text.append("</").append(open.pop()).append('>');
    return this;
  }

  /// Adds character data. Like Amazon S3, this writes control characters as references although XML
  /// 1.0 forbids most of them; clients avoid that with `encoding-type=url`.
  public XmlWriter text(String value) {
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '<' -> text.append("&lt;");
        case '>' -> text.append("&gt;");
        case '&' -> text.append("&amp;");
        default -> {
          if (c < ' ') {
            text.append("&#").append((int) c).append(';');
          } else {
            text.append(c);
          }
        }
      }
    }
    return this;
  }

  public XmlWriter add(String name, String value) {
    return start(name).text(value).end();
  }

  public XmlWriter add(String name, long value) {
    return add(name, Long.toString(value));
  }

  public XmlWriter add(String name, boolean value) {
    return add(name, Boolean.toString(value));
  }

  /// Adds a time in whole seconds, so that it equals the Last-Modified header.
  public XmlWriter add(String name, Instant value) {
    LocalDateTime time = LocalDateTime.ofEpochSecond(Dates.seconds(value), 0, ZoneOffset.UTC);
    return add(name, time + (time.getSecond() == 0 ? ":00.000Z" : ".000Z"));
  }

  /// Adds an element unless its value is empty.
  public XmlWriter addIfPresent(String name, String value) {
    return value.isEmpty() ? this : add(name, value);
  }

  /// Adds an `Owner` or `Initiator`. A user's name is also the ID.
  public XmlWriter addUser(String name, String user) {
    return start(name).add("ID", user).add("DisplayName", user).end();
  }

  /// Ends all open elements and returns the document, without an XML declaration.
  public String finish() {
    while (!open.isEmpty()) {
      end();
    }
    return text.toString();
  }
}
