package dev.verdigris.config;

import dev.verdigris.text.Secrets;

/// Thrown when the configuration is invalid. The message gives the key, where it is set, and how to
/// correct it.
public final class ConfigException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ConfigException(String message) {
    super(Secrets.redactUrls(message));
  }
}
