package io.skerry.console.http;

import io.skerry.client.admin.SignOn;
import io.skerry.proto.types.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The browser application and its libraries, read from the class path. Thread-safe.
final class Assets {
  private static final String ROOT = "/io/skerry/console/web";
  private static final Pattern PATH = Pattern.compile("(?:/[a-z0-9-]+){1,4}\\.(html|js|css|svg)");
  private static final Pattern IMPORT_MAP = Pattern.compile("<script type=\"importmap\">([^<]*)");

  /// The character maps, fonts and image decoders that PDF.js loads when a document needs them.
  private static final Pattern PDF_DATA =
      Pattern.compile("/vendor/pdfjs(/(?:cmaps|standard_fonts|wasm)/[\\w-]+\\.(bcmap|pfb|ttf|js))");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml; charset=utf-8");

  record Asset(String type, ByteBuffer content) {}

  private final Map<String, String> libraries;
  private final String pdfjs;

  /// By resource name. Otherwise each anonymous request could hold a copy of a large library.
  private final Map<String, byte[]> cache = new ConcurrentHashMap<>();

  Assets() throws IOException {
    String preact = library("org.webjars.npm", "webjars", "preact");
    String uplot = library("org.webjars.npm", "webjars", "uplot");
    String marked = library("org.webjars.npm", "webjars", "marked");
    pdfjs = library("org.webjars.npm", "webjars", "pdfjs-dist");
    libraries =
        Map.of(
            "/vendor/preact.js", preact + "/dist/preact.module.js",
            "/vendor/hooks.js", preact + "/hooks/dist/hooks.module.js",
            "/vendor/htm.js", library("org.mvnpm", "_static", "htm") + "/dist/htm.module.js",
            "/vendor/marked.js", marked + "/lib/marked.esm.js",
            "/vendor/pdf.js", pdfjs + "/build/pdf.min.mjs",
            "/vendor/pdf-worker.js", pdfjs + "/build/pdf.worker.min.mjs",
            "/vendor/uplot.js", uplot + "/dist/uPlot.esm.js",
            "/vendor/uplot.css", uplot + "/dist/uPlot.min.css");
  }

  Optional<Asset> find(String path) throws IOException {
    Matcher name =
        PATH.matcher(path.equals("/") || path.equals(SignOn.CALLBACK_PATH) ? "/index.html" : path);
    if (name.matches()) {
      return load(libraries.getOrDefault(path, ROOT + name.group()), name.group(1));
    }
    Matcher data = PDF_DATA.matcher(path);
    return data.matches() ? load(pdfjs + data.group(1), data.group(2)) : Optional.empty();
  }

  private Optional<Asset> load(String resource, String extension) throws IOException {
    if (!cache.containsKey(resource)) {
      read(resource).ifPresent(bytes -> cache.putIfAbsent(resource, bytes));
    }
    return Optional.ofNullable(cache.get(resource))
        .map(it -> new Asset(TYPES.getOrDefault(extension, Download.UNTYPED), ByteBuffer.wrap(it)));
  }

  /// Returns a policy that allows only these assets. The import map has to be an inline script.
  String contentSecurityPolicy() throws IOException {
    String importMap =
        IMPORT_MAP.matcher(text(ROOT + "/index.html")).results().findFirst().orElseThrow().group(1);
    byte[] hash = Sha256.of(importMap);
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
        "trusted-types workers",
        "require-trusted-types-for 'script'");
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
