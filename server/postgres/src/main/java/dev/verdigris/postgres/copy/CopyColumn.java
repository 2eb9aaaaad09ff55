package dev.verdigris.postgres.copy;

import dev.verdigris.postgres.types.PgType;

/// A column of what is copied.
public record CopyColumn(String name, PgType type) {}
