package io.skerry.console.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The browser application and its libraries, read from the class path. Thread-safe.
final class Assets {
  private static final String ROOT = "/io/skerry/console/web";
  private static final Pattern PATH = Pattern.compile("(?:/[a-z0-9-]+){1,4}\\.(html|js|css|svg)");
  private static final Pattern IMPORT_MAP = Pattern.compile("<script type=\"importmap\">([^<]*)");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");

  record Asset(String type, ByteBuffer content) {}

  private final Map<String, String> libraries;

  Assets() throws IOException {
    String preact = library("org.webjars.npm", "webjars", "preact");
    String uplot = library("org.webjars.npm", "webjars", "uplot");
    libraries =
        Map.of(
            "/vendor/preact.js", preact + "/dist/preact.module.js",
            "/vendor/hooks.js", preact + "/hooks/dist/hooks.module.js",
            "/vendor/htm.js", library("org.mvnpm", "_static", "htm") + "/dist/htm.module.js",
            "/vendor/uplot.js", uplot + "/dist/uPlot.esm.js",
            "/vendor/uplot.css", uplot + "/dist/uPlot.min.css");
  }

  Optional<Asset> find(String path) throws IOException {
    Matcher name = PATH.matcher(path.equals("/") ? "/index.html" : path);
    if (!name.matches()) {
      return Optional.empty();
    }
    String type = TYPES.get(name.group(1)) + "; charset=utf-8";
    return read(libraries.getOrDefault(path, ROOT + name.group()))
        .map(bytes -> new Asset(type, ByteBuffer.wrap(bytes)));
  }

  /// Returns a policy that allows only these assets. The import map has to be an inline script.
  String contentSecurityPolicy() throws IOException {
    String importMap =
        IMPORT_MAP.matcher(text(ROOT + "/index.html")).results().findFirst().orElseThrow().group(1);
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(importMap.getBytes(StandardCharsets.UTF_8));
      return String.join(
          "; ",
          "default-src 'none'",
          "script-src 'self' 'sha256-" + Base64.getEncoder().encodeToString(hash) + "'",
          "style-src 'self'",
          "img-src 'self'",
          "connect-src 'self'",
          "base-uri 'none'",
          "form-action 'none'",
          "frame-ancestors 'none'",
          "require-trusted-types-for 'script'");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String library(String group, String directory, String name) throws IOException {
    Properties pom = new Properties();
    pom.load(new StringReader(text("/META-INF/maven/%s/%s/pom.properties".formatted(group, name))));
    return "/META-INF/resources/%s/%s/%s".formatted(directory, name, pom.getProperty("version"));
  }

  private static String text(String resource) throws IOException {
    byte[] bytes =
        read(resource).orElseThrow(() -> new IOException("the installation lacks " + resource));
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static Optional<byte[]> read(String resource) throws IOException {
    try (InputStream in = Assets.class.getResourceAsStream(resource)) {
      return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
    }
  }
}
