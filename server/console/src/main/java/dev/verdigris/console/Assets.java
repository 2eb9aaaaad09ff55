package dev.verdigris.console;

import dev.verdigris.component.WebRoute.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Serves the console's static files from the class path. They are read for each request, so they
/// occupy no memory between page loads.
final class Assets {
  static final String INDEX = "index.html";

  private static final String PREACT = "/META-INF/resources/webjars/preact/10.26.4/";
  private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/";
  private static final Map<String, String> LIBRARIES =
      Map.of(
          "preact.js", PREACT + "dist/preact.module.js",
          "preact-hooks.js", PREACT + "hooks/dist/hooks.module.js",
          "uplot.js", UPLOT + "dist/uPlot.esm.js",
          "uplot.css", UPLOT + "dist/uPlot.min.css");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml");

  /// Admits no name that could leave the directory.
  private static final Pattern NAME = Pattern.compile("[a-z][a-z-]*\\.(html|js|css|svg)");

  private static final Pattern IMPORT_MAP =
      Pattern.compile("<script type=\"importmap\">(.*)</script>");

  private Assets() {}

  /// @throws RequestRejectedException with 404 if there is no such file
  static Response get(String name) {
    Matcher valid = NAME.matcher(name);
    if (!valid.matches()) {
      throw notFound();
    }
    byte[] body = read(LIBRARIES.getOrDefault(name, "web/" + name));
    return Responses.of(
        200,
        Objects.requireNonNull(TYPES.get(valid.group(1))),
        body,
        name.equals(INDEX) ? Map.of("content-security-policy", policy(body)) : Map.of());
  }

  private static byte[] read(String resource) {
    try (InputStream in = Assets.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw notFound();
      }
      return in.readAllBytes();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static RequestRejectedException notFound() {
    return new RequestRejectedException(404, "the web console has no such file");
  }

  /// Allows only this node's files and the page's import map, which must be inline. Trusted Types
  /// without a policy make every conversion of a string to markup or code fail.
  private static String policy(byte[] page) {
    Matcher importMap = IMPORT_MAP.matcher(new String(page, StandardCharsets.UTF_8));
    if (!importMap.find()) {
      throw new IllegalStateException(INDEX + " must have its import map on one line");
    }
    return "default-src 'none'; script-src 'self' 'sha256-"
        + sha256(importMap.group(1))
        + "'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none';"
        + " form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script';"
        + " trusted-types 'none'";
  }

  private static String sha256(String text) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return Base64.getEncoder().encodeToString(hash);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
