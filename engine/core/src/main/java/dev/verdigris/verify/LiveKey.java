package dev.verdigris.verify;

import dev.verdigris.model.PackedKey;

/// The key of a row that exists, with its odd causal length.
public record LiveKey(PackedKey key, long causalLength) {}
