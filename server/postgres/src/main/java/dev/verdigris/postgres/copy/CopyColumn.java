package dev.verdigris.postgres.copy;

import dev.verdigris.postgres.types.PgType;

/// A column of the data being copied.
public record CopyColumn(String name, PgType type) {}
