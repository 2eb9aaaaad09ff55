package dev.verdigris.config;

import java.util.Optional;

/// The former name of [EffectiveSetting].
///
/// @param isLive see [EffectiveSetting#isReloadable]
/// @deprecated use [EffectiveSetting]
@Deprecated
public record Effective(
    String key, Optional<Object> value, String origin, boolean isSecret, boolean isLive) {
  /// See [EffectiveSetting#toml].
  public String toml() {
    return setting().toml();
  }

  @Override
  public String toString() {
    return setting().toString();
  }

  private EffectiveSetting setting() {
    return new EffectiveSetting(key, value, origin, isSecret, isLive);
  }
}
