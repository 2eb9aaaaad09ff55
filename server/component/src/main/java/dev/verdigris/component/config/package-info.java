/// The vocabulary in which a configuration section is declared: keys, their types, and validation.
///
/// Start with [Section]. Reading TOML, environment variables and options is the job of
/// `dev.verdigris.config`. Keys and types are immutable values.
@NullMarked
package dev.verdigris.component.config;

import org.jspecify.annotations.NullMarked;
