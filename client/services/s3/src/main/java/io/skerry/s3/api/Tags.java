package io.skerry.s3.api;

import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.UriCoding;
import io.skerry.s3.wire.XmlElement;
import io.skerry.s3.wire.XmlWriter;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The tags of an object or bucket, in the order of their keys. They are stored in the syntax of
/// the `x-amz-tagging` header, that of a URL's query.
record Tags(Map<String, String> values) {
  static final String ROOT = "Tagging";
  static final int MAX_PER_OBJECT = 10;
  static final int MAX_PER_BUCKET = 50;

  private static final int MAX_KEY_LENGTH = 128;
  private static final int MAX_VALUE_LENGTH = 256;

  static Tags ofHeader(String header) throws S3Exception {
    return checked(header.isEmpty() ? Map.of() : UriCoding.decodeQuery(header), MAX_PER_OBJECT);
  }

  static Tags ofXml(XmlElement document, int limit) throws S3Exception {
    Map<String, String> values = new TreeMap<>();
    for (XmlElement tag : document.allowOnly("TagSet").one("TagSet").allowOnly("Tag").children()) {
      if (values.put(tag.allowOnly("Key", "Value").one("Key").text(), tag.textOf("Value"))
          != null) {
        throw S3Error.INVALID_TAG.because("Each tag must have its own key.");
      }
    }
    return checked(values, limit);
  }

  /// Returns no tags for malformed text, which other clients can store.
  static Tags ofStored(String text) {
    try {
      return new Tags(text.isEmpty() ? Map.of() : new TreeMap<>(UriCoding.decodeQuery(text)));
    } catch (S3Exception e) {
      return new Tags(Map.of());
    }
  }

  private static Tags checked(Map<String, String> values, int limit) throws S3Exception {
    if (values.size() > limit) {
      throw S3Error.INVALID_TAG.because("There can be at most " + limit + " tags.");
    }
    for (var tag : values.entrySet()) {
      String key = tag.getKey();
      if (key.isEmpty()
          || key.length() > MAX_KEY_LENGTH
          || tag.getValue().length() > MAX_VALUE_LENGTH
          || (key + tag.getValue()).chars().anyMatch(Character::isISOControl)) {
        throw S3Error.INVALID_TAG.because(
            "A tag has a key of 1 to 128 and a value of up to 256 printable characters.");
      }
    }
    return new Tags(new TreeMap<>(values));
  }

  int count() {
    return values.size();
  }

  String stored() {
    return values.entrySet().stream()
        .map(it -> UriCoding.encode(it.getKey()) + "=" + UriCoding.encode(it.getValue()))
        .collect(Collectors.joining("&"));
  }

  XmlWriter toXml() {
    XmlWriter xml = XmlWriter.document(ROOT).start("TagSet");
    values.forEach((key, value) -> xml.start("Tag").add("Key", key).add("Value", value).end());
    return xml;
  }
}
