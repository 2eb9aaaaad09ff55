package dev.verdigris.component.config;

/// Thrown when a value is invalid for its key. The message describes the allowed values and
/// continues the phrase "must be".
public final class InvalidValueException extends Exception {
  private static final long serialVersionUID = 1;

  private final transient Setting setting;

  /// @param setting the invalid value, which may be an element of a list
  public InvalidValueException(Setting setting, String allowed) {
    super(allowed);
    this.setting = setting;
  }

  public Setting setting() {
    return setting;
  }
}
