package dev.verdigris.component.config;

/// A value that its key cannot have. The message says what is allowed, to follow "must be".
public final class InvalidValueException extends Exception {
  private static final long serialVersionUID = 1;

  private final transient Setting setting;

  /// @param setting the value itself, which may be an element of a list
  public InvalidValueException(Setting setting, String allowed) {
    super(allowed);
    this.setting = setting;
  }

  public Setting setting() {
    return setting;
  }
}
