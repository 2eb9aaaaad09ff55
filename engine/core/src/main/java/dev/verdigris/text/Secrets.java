package dev.verdigris.text;

import java.util.regex.Pattern;

/// Removes the secrets that can be recognized in text.
public final class Secrets {

  private static final String REDACTED = "REDACTED";

  /// Extends to the last `@` of the authority, because passwords are often not percent-encoded.
  private static final Pattern USER_INFO = Pattern.compile("(?<=://)[^\\s/\"]{1,1024}(?=@)");

  /// A password that contains a slash. A port, as in `host:80/a@b`, is not one.
  private static final Pattern PASSWORD =
      Pattern.compile("(?<=://)[^\\s/\":@\\[]{0,256}+:(?!\\d++[/?#])[^\\s\"@]{1,1024}+(?=@)");

  private static final Pattern SECRET_PARAMETER =
      Pattern.compile(
          "(?i)([?&][\\w.-]{0,64}(?:token|key|secret|password|passwd|pwd|auth|credential|signature|sig)=)"
              + "[^\\s&#\"'\\\\]+");

  private Secrets() {}

  /// Replaces the user information and the secret query parameters of every URL in `text`.
  public static String redactUrls(String text) {
    String redacted = text;
    if (text.contains("://")) {
      redacted = USER_INFO.matcher(redacted).replaceAll(REDACTED);
      redacted = PASSWORD.matcher(redacted).replaceAll(REDACTED);
    }
    return text.indexOf('?') < 0
        ? redacted
        : SECRET_PARAMETER.matcher(redacted).replaceAll("$1" + REDACTED);
  }
}
