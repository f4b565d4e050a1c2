package io.skerry.s3.api;

import io.skerry.s3.wire.HeaderRules;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.XmlElement;
import io.skerry.s3.wire.XmlWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// The CORS configuration of a bucket, which is stored as XML.
record CorsRules(List<Rule> rules) {
  static final String ROOT = "CORSConfiguration";

  private static final int MAX_RULES = 100;
  private static final Set<String> METHODS = Set.of("GET", "HEAD", "PUT", "POST", "DELETE");

  /// An origin or header may contain one `*`, which matches any text.
  ///
  /// @param maxAge in seconds; may be empty
  record Rule(
      String id,
      List<String> origins,
      List<String> methods,
      List<String> headers,
      List<String> exposed,
      String maxAge) {
    private boolean allows(String origin, String method, List<String> requested) {
      return methods.contains(method)
          && matches(origins, origin)
          && requested.stream().allMatch(it -> matches(headers, it));
    }
  }

  static CorsRules ofXml(XmlElement document) throws S3Exception {
    List<Rule> rules = new ArrayList<>();
    for (XmlElement rule : document.allowOnly("CORSRule").children()) {
      rules.add(
          rule(
              rule.allowOnly(
                  "ID",
                  "AllowedOrigin",
                  "AllowedMethod",
                  "AllowedHeader",
                  "ExposeHeader",
                  "MaxAgeSeconds")));
    }
    if (rules.isEmpty() || rules.size() > MAX_RULES) {
      throw S3Error.MALFORMED_XML.because("There must be 1 to " + MAX_RULES + " CORS rules.");
    }
    return new CorsRules(rules);
  }

  private static Rule rule(XmlElement element) throws S3Exception {
    Rule rule =
        new Rule(
            element.textOf("ID"),
            values(element, "AllowedOrigin"),
            values(element, "AllowedMethod"),
            values(element, "AllowedHeader"),
            values(element, "ExposeHeader"),
            element.textOf("MaxAgeSeconds"));
    if (rule.origins.isEmpty() || rule.methods.isEmpty() || !rule.maxAge.matches("\\d{0,9}")) {
      throw S3Error.MALFORMED_XML.because(
          "A CORS rule needs an origin and a method, and MaxAgeSeconds must be a number.");
    }
    if (!METHODS.containsAll(rule.methods)) {
      throw S3Error.INVALID_REQUEST.because(
          "CORS rules can allow GET, HEAD, PUT, POST and DELETE.");
    }
    return rule;
  }

  private static List<String> values(XmlElement rule, String name) throws S3Exception {
    List<String> values = rule.all(name).stream().map(it -> it.text().trim()).toList();
    for (String value : values) {
      if (value.indexOf('*') != value.lastIndexOf('*') || !HeaderRules.isValid("origin", value)) {
        throw S3Error.INVALID_REQUEST.because(
            name + " can have one wildcard and no control characters.");
      }
    }
    return values;
  }

  /// Returns no rules for malformed text, which other clients can store.
  static CorsRules ofStored(String text) {
    try {
      return text.isEmpty() ? new CorsRules(List.of()) : ofXml(XmlElement.parse(text, ROOT));
    } catch (S3Exception e) {
      return new CorsRules(List.of());
    }
  }

  /// Returns the first rule that allows a request.
  Optional<Rule> find(String origin, String method, List<String> headers) {
    return rules.stream().filter(it -> it.allows(origin, method, headers)).findFirst();
  }

  private static boolean matches(List<String> patterns, String value) {
    String text = value.toLowerCase(Locale.ROOT);
    for (String original : patterns) {
      String pattern = original.toLowerCase(Locale.ROOT);
      int star = pattern.indexOf('*');
      if (star < 0
          ? text.equals(pattern)
          : text.startsWith(pattern.substring(0, star))
              && text.substring(star).endsWith(pattern.substring(star + 1))) {
        return true;
      }
    }
    return false;
  }

  XmlWriter toXml() {
    XmlWriter xml = XmlWriter.document(ROOT);
    for (Rule rule : rules) {
      xml.start("CORSRule").addIfPresent("ID", rule.id);
      rule.origins.forEach(it -> xml.add("AllowedOrigin", it));
      rule.methods.forEach(it -> xml.add("AllowedMethod", it));
      rule.headers.forEach(it -> xml.add("AllowedHeader", it));
      rule.exposed.forEach(it -> xml.add("ExposeHeader", it));
      xml.addIfPresent("MaxAgeSeconds", rule.maxAge).end();
    }
    return xml;
  }
}
